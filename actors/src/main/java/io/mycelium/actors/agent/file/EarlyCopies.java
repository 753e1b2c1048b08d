package io.mycelium.actors.agent.file;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileChunks;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.file.FileReader;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileUploads;
import io.mycelium.distribution.file.StoredFile;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * Makes the second copy of a large file during its upload. The node that will be ordered to take
 * the file downloads its beginning step by step, and at that order only the rest. Other files
 * arrive in order too, unless they go through the swarm. Thread-safe.
 */
public final class EarlyCopies {
  /** Each step takes a connection, so there are few. */
  private static final int MAX_STEPS = 32;

  private static final long MIN_STEP_BYTES = 4 << 20;

  /** A slow upload makes a step this often, so that the other node keeps what it has. */
  private static final Duration STEP_EVERY = Duration.ofMinutes(1);

  private final FileFetcher fetcher;
  private final FileDownloads downloads;
  private final FileJobs sending = new FileJobs();
  private final FileJobs taking = new FileJobs();
  private final Semaphore places = new Semaphore(2, true);

  EarlyCopies(FileFetcher fetcher, FileDownloads downloads) {
    this.fetcher = fetcher;
    this.downloads = downloads;
  }

  /** Copies the large ones of these uploads from now on. */
  public void follow(FileUploads uploads) {
    uploads.afterPart(
        file -> {
          if (file.sizeBytes() > MIN_STEP_BYTES) {
            var _ = sending.start(file, () -> send(uploads, file));
          }
        });
  }

  /**
   * Runs until the upload ends or stalls, also after a failure, so that no part starts it again.
   */
  private void send(FileUploads uploads, StoredFile file) {
    FilePeers peers = fetcher.peers();
    FileNodes nodes = peers.nodes().get();
    Set<NodeId> self = Set.of(nodes.self());
    Optional<NodeId> taker = nodes.takers(file.digest(), self).stream().findFirst();
    long stepBytes = Math.max(MIN_STEP_BYTES, file.sizeBytes() / MAX_STEPS);
    long sent = 0;
    while (true) {
      long arrived = uploads.awaitOffset(file, sent + stepBytes, STEP_EVERY);
      if (arrived <= sent) {
        return;
      }
      taker =
          taker.filter(
              node ->
                  downloads
                      .offering(
                          uploads,
                          file,
                          arrived,
                          beginning ->
                              peers.order(node, new FileCopy(beginning, 0, null), self, file))
                      .isEmpty());
      sent = arrived;
    }
  }

  /** Downloads the beginning of a file; false while that goes on. */
  boolean take(StoredFile file, StoredFile beginning, List<NodeId> holders) {
    return FileJobs.await(
        taking.start(
            file,
            () -> {
              places.acquireUninterruptibly();
              try {
                read(downloads.early().continuing(file, beginning), beginning, holders);
              } finally {
                places.release();
              }
            }),
        FileFetcher.TAKE_WAIT);
  }

  /**
   * Downloads a file in order, after any beginning that is here. The part of a huge file that has
   * arrived outlasts a failure, until it is dropped as idle.
   */
  void complete(FileCopy copy, List<NodeId> holders, Progress progress) {
    StoredFile file = copy.file();
    Runnable rest =
        () -> {
          ContentLayout layout = fetcher.peers().layout(file, holders);
          read(downloads.early().completing(copy, layout, progress), file, holders);
        };
    try {
      // A step that still runs is joined first.
      while (!fetcher.folder().hasReadable(file)) {
        var _ = FileJobs.await(taking.start(file, rest), STEP_EVERY);
      }
    } catch (FileStoreException e) {
      if (!FileChunks.isHuge(file.sizeBytes())) {
        downloads.early().drop(file);
      }
      // The wrong bytes are deleted, so the next try begins anew.
      throw e.reason() == FileStoreException.Reason.INVALID
          ? new FileStoreException(
              FileStoreException.Reason.UNAVAILABLE,
              "a node sent other bytes than those of file %s; try again".formatted(file.digest()),
              e)
          : e;
    }
  }

  private void read(FileReader reader, StoredFile source, List<NodeId> holders) {
    try {
      if (!reader.isDone()) {
        fetcher.readFrom(holders, source, reader);
      }
    } catch (IOException e) {
      throw FileStoreException.io("download file " + source.digest(), e);
    }
  }

  /** Deletes the beginnings that have not grown for this time. */
  public void dropIdle(Duration idle) {
    downloads.early().dropIdle(idle);
  }
}
