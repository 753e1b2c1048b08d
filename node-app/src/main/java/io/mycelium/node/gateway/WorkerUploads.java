package io.mycelium.node.gateway;

import io.mycelium.actors.agent.file.FileJobs;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileChunks;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileUploads;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.node.address.Links;
import io.mycelium.node.link.CallbackRef;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.link.Upload;
import io.mycelium.runtime.stream.Link;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Takes the outputs and logs of workers into the fleet's files. */
public record WorkerUploads(FileFolder folder, FileUploads uploads, FileStore files) {
  private static final Duration WORKING_EVERY = Upload.LIMIT.dividedBy(10);

  /** Serves a link until it fails or stays idle; {@code taken} gets each large file. Blocks. */
  public void serve(Link link, Consumer<Digest> taken) throws IOException {
    try (link) {
      while (true) {
        Upload.Offer offer =
            LinkCodec.readComplete(
                Links.read(link, Upload.LIMIT), Upload.Offer.class, CallbackRef.nobody());
        List<StoredFile> group = offer.group();
        try {
          if (group == null) {
            take(new StoredFile(offer.digest(), offer.sizeBytes()), link, taken);
          } else {
            take(group, link);
          }
        } catch (FileStoreException e) {
          answer(link, new Upload(0, e.reason(), String.valueOf(e.getMessage()), null));
          return;
        }
      }
    }
  }

  private void take(StoredFile file, Link link, Consumer<Digest> taken) throws IOException {
    long stored = patiently(file, link, () -> resume(file));
    answer(link, new Upload(stored, null, "", null));
    // Another upload of the same file may be ahead, and then these parts are ignored.
    for (long offset = stored; offset < file.sizeBytes(); ) {
      byte[] part = Links.read(link, Upload.LIMIT);
      stored = uploads.write(file, offset, part);
      offset += part.length;
    }
    if (stored < file.sizeBytes()) {
      throw new FileStoreException(
          FileStoreException.Reason.UNAVAILABLE,
          "another upload of file %s has interfered".formatted(file.digest()));
    }
    long kept =
        patiently(
            file,
            link,
            () -> {
              files.keep(List.of(file));
              return file.sizeBytes();
            });
    taken.accept(file.digest());
    answer(link, new Upload(kept, null, "", null));
  }

  /** The offset after all bytes that are here, which a restart has this member hash again. */
  private long resume(StoredFile file) {
    long before = 0;
    long offset = uploads.write(file, 0, new byte[0]);
    while (offset > before && offset < file.sizeBytes()) {
      before = offset;
      offset = uploads.write(file, 0, new byte[0]);
    }
    return offset;
  }

  /** Runs a step that may take longer for a huge file than the worker waits for an answer. */
  private static long patiently(StoredFile file, Link link, Supplier<Long> step)
      throws IOException {
    if (!FileChunks.isHuge(file.sizeBytes())) {
      return step.get();
    }
    CompletableFuture<Long> job = CompletableFuture.supplyAsync(step, Thread::startVirtualThread);
    while (!FileJobs.await(job, WORKING_EVERY)) {
      answer(link, Upload.WORKING);
    }
    return job.join();
  }

  private void take(List<StoredFile> group, Link link) throws IOException {
    if (!InlineFiles.groups(group).equals(List.of(group))) {
      throw new FileStoreException(
          FileStoreException.Reason.INVALID,
          "%d files are not one group of small files".formatted(group.size()));
    }
    List<StoredFile> missing =
        group.stream().filter(file -> InlineFiles.read(folder, file).isEmpty()).toList();
    answer(link, new Upload(0, null, "", missing));
    Map<StoredFile, byte[]> contents = new HashMap<>();
    for (StoredFile file : missing) {
      byte[] content = Links.read(link, Upload.LIMIT);
      if (!InlineFiles.identify(content).equals(file)) {
        throw new FileStoreException(
            FileStoreException.Reason.INVALID,
            "the worker sent other bytes than those of file " + file.digest());
      }
      contents.put(file, content);
    }
    InlineFiles.store(folder, contents, folder::newCopy);
    files.keep(group);
    answer(link, new Upload(0, null, "", null));
  }

  private static void answer(Link link, Upload answer) throws IOException {
    link.write(LinkCodec.write(Upload.class, answer));
  }
}
