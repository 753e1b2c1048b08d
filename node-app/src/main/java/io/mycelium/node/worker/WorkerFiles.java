package io.mycelium.node.worker;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.SharedContent;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileClaims;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLinks;
import io.mycelium.distribution.file.FileReader;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileStoreException.Reason;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.link.Upload;
import io.mycelium.runtime.port.StreamPort;
import io.mycelium.runtime.stream.TimedLink;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The fleet's files on a worker. Its folder is only a cache: a file is kept once a member has taken
 * it, and no node downloads from a worker.
 */
public final class WorkerFiles implements FileStore {
  /** A link is reused for this long, since a handshake costs more than a small file. */
  private static final Duration REUSED_FOR = Upload.LIMIT.dividedBy(2);

  private static final int MAX_LINKS = 4;

  private final FileFolder folder;
  private final FileStore downloads;
  private final Members members;
  private final LongSupplier nanos;
  private final BooleanSupplier offline;
  private final Semaphore permits = new Semaphore(MAX_LINKS, true);
  private final Deque<Idle> idle = new ConcurrentLinkedDeque<>();

  /** The files that no member has taken yet; they are not deleted to make room. */
  private final Set<Digest> unsent = ConcurrentHashMap.newKeySet();

  /** The members that take uploads. */
  public interface Members {
    /** The reachable members, in the order in which to try them. */
    List<NodeId> reachable();

    /** Opens a link for uploads. */
    TimedLink connect(NodeId member) throws IOException;
  }

  private record Idle(TimedLink link, long sinceNanos) {}

  /** Files in this folder, into which {@code downloads} fetches. */
  public WorkerFiles(
      FileFolder folder,
      FileStore downloads,
      Members members,
      LongSupplier nanos,
      BooleanSupplier offline) {
    this.offline = offline;
    this.folder = folder;
    this.downloads = downloads;
    this.members = members;
    this.nanos = nanos;
    folder.whenFull(
        enough -> delete(copy -> !enough.getAsBoolean() && !unsent.contains(copy.file().digest())));
  }

  @Override
  public StoredFile add(Path file) {
    return addAll(List.of(file), () -> false, Progress.NONE).getFirst();
  }

  @Override
  public List<StoredFile> addAll(List<Path> files, BooleanSupplier mayMove, Progress ofEach) {
    return folder.addAll(files, mayMove, file -> unsent.add(file.digest()), ofEach);
  }

  @Override
  public void prefetch(Collection<StoredFile> files) {
    downloads.prefetch(files);
  }

  @Override
  public FileLinks links() {
    return folder.links();
  }

  @Override
  public FileClaims claims() {
    return folder.claims();
  }

  @Override
  public void keep(Collection<StoredFile> files) {
    if (offline.getAsBoolean()) {
      // This process gets no link again, so waiting would only keep a resident from restarting.
      files.forEach(file -> unsent.remove(file.digest()));
      throw new FileStoreException(
          Reason.IO, "an offline worker keeps no output files; write results to $MYCELIUM_STATE");
    }
    Set<StoredFile> distinct = new LinkedHashSet<>(files);
    List<List<StoredFile>> groups = new ArrayList<>(InlineFiles.groups(distinct));
    distinct.stream().filter(file -> !InlineFiles.fits(file)).map(List::of).forEach(groups::add);
    for (List<StoredFile> group : groups) {
      try {
        permits.acquire();
        try {
          upload(group);
        } finally {
          permits.release();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw FileStoreException.io("upload file " + group.getFirst().digest(), e);
      }
      for (StoredFile file : group) {
        unsent.remove(file.digest());
        // The members have it now, so any erasure may delete it, whatever this node's clock says.
        folder.update(file.digest(), own -> FileCopy.of(own.file(), own.keptAtMs(), 0));
      }
    }
  }

  /** Uploads a group of small files, or one large file. */
  private void upload(List<StoredFile> group) {
    closeIdle();
    Idle reused = idle.pollFirst();
    if (reused != null && tryUpload(group, reused::link).isEmpty()) {
      return;
    }
    FileStoreException failure =
        new FileStoreException(Reason.UNAVAILABLE, "the worker reaches no member");
    for (NodeId member : members.reachable()) {
      Optional<FileStoreException> failed = tryUpload(group, () -> members.connect(member));
      if (failed.isEmpty()) {
        return;
      }
      failure = failed.get();
    }
    throw failure;
  }

  @FunctionalInterface
  private interface Opener {
    TimedLink open() throws IOException;
  }

  private Optional<FileStoreException> tryUpload(List<StoredFile> group, Opener opener) {
    TimedLink link = null;
    try {
      link = opener.open();
      offer(group, link);
      idle.addFirst(new Idle(link, nanos.getAsLong()));
      link = null;
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          new FileStoreException(
              Reason.UNAVAILABLE,
              "the upload of file %s to a member failed: %s"
                  .formatted(group.getFirst().digest(), OperatorWords.reason(e)),
              e));
    } catch (FileStoreException e) {
      return Optional.of(e);
    } finally {
      if (link != null) {
        link.close();
      }
    }
  }

  private void offer(List<StoredFile> group, TimedLink link) throws IOException {
    StoredFile first = group.getFirst();
    Upload.Offer offer =
        new Upload.Offer(first.digest(), first.sizeBytes(), InlineFiles.fits(first) ? group : null);
    link.write(LinkCodec.write(Upload.Offer.class, offer), Upload.LIMIT);
    Upload wanted = answer(link);
    List<StoredFile> missing = wanted.missing();
    if (missing != null) {
      for (StoredFile file : missing) {
        link.write(InlineFiles.read(folder, file).orElseThrow(() -> gone(file)), Upload.LIMIT);
      }
    } else if (wanted.offset() < first.sizeBytes()) {
      send(first, wanted.offset(), link);
    }
    var _ = answer(link);
  }

  private static FileStoreException gone(StoredFile file) {
    return new FileStoreException(
        Reason.ABSENT,
        "file %s is gone from the worker's disk; run the task again".formatted(file.digest()));
  }

  /** Verifies chunk by chunk, since the member does not wait until a whole file is hashed. */
  private void send(StoredFile file, long offset, TimedLink link) throws IOException {
    try (SharedContent content =
        folder
            .renew(file.digest(), 0)
            .flatMap(_ -> folder.share(file.digest()))
            .orElseThrow(() -> gone(file))) {
      FileReader reader = new FileReader(content.layout(), offset, file.sizeBytes(), parts(link));
      reader.from(content);
      if (!reader.isDone()) {
        // If only the list of its chunks was damaged, this mends it, and the next try succeeds.
        throw folder.verify(file.digest())
            ? new FileStoreException(
                Reason.UNAVAILABLE,
                "the worker had to verify file %s anew; try again".formatted(file.digest()))
            : gone(file);
      }
    }
  }

  private static OutputStream parts(TimedLink link) {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int from, int length) throws IOException {
        for (int at = from; at < from + length; at += StreamPort.MAX_CHUNK_BYTES) {
          int end = Math.min(from + length, at + StreamPort.MAX_CHUNK_BYTES);
          link.write(Arrays.copyOfRange(bytes, at, end), Upload.LIMIT);
        }
      }
    };
  }

  private static Upload answer(TimedLink link) throws IOException {
    Upload answer;
    do {
      answer = LinkCodec.read(link.read(Upload.LIMIT).orElseThrow(EOFException::new), Upload.class);
    } while (answer.offset() == Upload.WORKING.offset());
    if (answer.failure() != null) {
      throw new FileStoreException(answer.failure(), answer.reason());
    }
    return answer;
  }

  /** Closes the links that have been idle for too long. */
  public void closeIdle() {
    for (Idle each : List.copyOf(idle)) {
      if (nanos.getAsLong() - each.sinceNanos() > REUSED_FOR.toNanos() && idle.remove(each)) {
        each.link().close();
      }
    }
  }

  /** Deletes the files that were last stored or fetched before this time. Blocks. */
  public void expire(Instant oldest) {
    folder.noteExpiry(oldest.toEpochMilli());
    delete(copy -> copy.keptAtMs() <= oldest.toEpochMilli());
    unsent.removeIf(digest -> folder.find(digest).isEmpty());
  }

  private void delete(Predicate<FileCopy> due) {
    IntStream.range(0, FileFolder.GROUPS)
        .mapToObj(folder::listAccessible)
        .flatMap(List::stream)
        .sorted(Comparator.comparingLong(FileCopy::keptAtMs))
        .forEachOrdered(
            copy -> {
              if (due.test(copy)) {
                folder.remove(copy);
              }
            });
  }

  @Override
  public Path fetch(StoredFile file, Progress progress) {
    // A new attempt needs the file, as after a restore that has undone its erasure.
    folder.deletions().forgetErasure(file.digest());
    return downloads.fetch(file, progress);
  }

  @Override
  public Map<NodeId, Long> holders(Collection<StoredFile> files) {
    return downloads.holders(files);
  }
}
