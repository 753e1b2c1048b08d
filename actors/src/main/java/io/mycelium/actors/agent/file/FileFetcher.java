package io.mycelium.actors.agent.file;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.SharedContent;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileChunks;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileReader;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileStoreException.Reason;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.distribution.peer.RateClass;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.swarm.TransferLimits;
import io.mycelium.runtime.fetch.Peers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** Gets the bytes of files from the nodes that have them. Thread-safe; all methods block. */
public final class FileFetcher {
  static final Duration TAKE_WAIT = Duration.ofSeconds(2);
  private static final Duration PROGRESS_EVERY = Duration.ofMillis(200);
  private static final Duration RETRY_AFTER = Duration.ofMillis(200);
  private static final Duration BUSY_PAUSE = Duration.ofSeconds(1);
  private static final int MAX_TRIES = 4;

  /** Each of two holders serves one node at its full rate. */
  private static final int MIN_SWARM_NODES = 3;

  private final FilePeers peers;
  private final FileDownloads downloads;
  private final Function<List<NodeId>, Peers> sources;
  private final EarlyCopies early;
  private final HugeFiles huge;
  private final WorkerCopies workers = new WorkerCopies();
  private final FileJobs jobs = new FileJobs();
  private final Map<StoredFile, Long> verifiedBytes = new ConcurrentHashMap<>();

  // Together they stay below a peer's connection limit; small files never wait for large ones.
  private final Semaphore small = new Semaphore(8, true);
  private final Semaphore large = new Semaphore(4, true);
  private final Semaphore inOrder = new Semaphore(2, true);

  /** A fetcher into the folder of {@code peers}; {@code sources} connects to given holders. */
  public FileFetcher(
      FilePeers peers, FileDownloads downloads, Function<List<NodeId>, Peers> sources) {
    this.peers = peers;
    this.downloads = downloads;
    this.sources = sources;
    this.early = new EarlyCopies(this, downloads);
    this.huge = new HugeFiles(peers);
  }

  /** The checks for files above 10 GiB. */
  public HugeFiles huge() {
    return huge;
  }

  /** The second copies that are made during uploads. */
  public EarlyCopies early() {
    return early;
  }

  /** The files of workers, as far as this member has seen them. */
  public WorkerCopies workers() {
    return workers;
  }

  FilePeers peers() {
    return peers;
  }

  FileFolder folder() {
    return peers.folder();
  }

  /** See {@link FileStore#fetch}. */
  Path fetch(StoredFile file, Progress progress) {
    for (int tries = 0; tries < MAX_TRIES; tries++) {
      if (FileChunks.isHuge(file.sizeBytes())) {
        huge.awaitVerified(file, progress);
      }
      Optional<Path> path = folder().open(file.digest()).filter(_ -> folder().has(file));
      if (path.isPresent()) {
        return path.get();
      }
      FilePeers.Survey survey = peers.survey(file.digest());
      List<NodeId> holders = List.copyOf(survey.holders(file));
      if (holders.isEmpty()) {
        throw peers.missing(file.digest(), survey);
      }
      Future<Void> job = start(survey.merged(file), holders);
      while (!FileJobs.await(job, PROGRESS_EVERY)) {
        progress.verified(verifiedBytes.getOrDefault(file, 0L), file.sizeBytes());
      }
    }
    throw new FileStoreException(
        Reason.IO,
        "file %s is damaged each time that this node stores it; check the node's disk"
            .formatted(file.digest()));
  }

  /** This node's copy, renewed like the given one; empty while its download goes on. */
  Optional<FileCopy> take(FileCopy copy, List<NodeId> holders) {
    return folder().hasReadable(copy.file()) || FileJobs.await(start(copy, holders), TAKE_WAIT)
        ? folder().merge(copy)
        : Optional.empty();
  }

  private Future<Void> start(FileCopy copy, List<NodeId> holders) {
    StoredFile file = copy.file();
    boolean isHuge = FileChunks.isHuge(file.sizeBytes());
    Semaphore places = FileChunks.isSmall(file) ? small : isHuge ? inOrder : large;
    return jobs.start(
        file,
        () -> {
          places.acquireUninterruptibly();
          try {
            if (folder().hasReadable(file)) {
              return;
            }
            if (FileChunks.isSmall(file)) {
              downloadSmall(copy, holders);
            } else {
              downloadLarge(copy, holders);
            }
          } finally {
            verifiedBytes.remove(file);
            places.release();
          }
        });
  }

  private void downloadLarge(FileCopy copy, List<NodeId> holders) {
    StoredFile file = copy.file();
    Progress progress = (verified, _) -> verifiedBytes.put(file, verified);
    if (!downloads.early().hasBegun(file.sizeBytes())) {
      // Before any request, since a worker that asks for the chunks counts as having the file.
      folder().reserve(1, file.sizeBytes(), 0).close();
    }
    Optional<ContentLayout> layout = swarmLayout(file, holders);
    if (layout.isPresent()) {
      try {
        downloads.download(copy, layout.get(), finder(file, holders), progress);
        return;
      } catch (FileStoreException e) {
        // The swarm drops a holder after one wrong chunk; a download in order still uses the rest.
        if (e.reason() != Reason.UNAVAILABLE) {
          throw e;
        }
      }
    }
    early.complete(copy, holders, progress);
  }

  /** The swarm hashes each byte twice, so it is used only if it relieves the holders. */
  private Optional<ContentLayout> swarmLayout(StoredFile file, List<NodeId> holders) {
    if (FileChunks.isHuge(file.sizeBytes())
        || downloads.early().isOpen(file)
        || finder(file, holders).find().wanting() < MIN_SWARM_NODES) {
      return Optional.empty();
    }
    try {
      return Optional.of(peers.layout(file, holders, true));
    } catch (FileStoreException _) {
      // The download in order needs no digests, and reports the failure if it has one too.
      return Optional.empty();
    }
  }

  private PeerFinder finder(StoredFile file, List<NodeId> holders) {
    return sources.apply(holders).finder(FileChunks.root(file.digest()), RateClass.NORMAL);
  }

  private void downloadSmall(FileCopy copy, List<NodeId> holders) {
    StoredFile file = copy.file();
    byte[] inline =
        holders.stream()
            .max(Comparator.comparing(node -> peers.budgets().apply(node).isEmpty()))
            .map(node -> new FileGroups(peers).read(node, List.of(file)))
            .orElse(Map.of())
            .get(file);
    if (inline != null) {
      InlineFiles.store(folder(), Map.of(file, inline), _ -> copy);
      return;
    }
    ContentLayout layout = peers.layout(file, holders);
    // One chunk needs no scheduler and no record for resuming, which would cost more than it does.
    ByteArrayOutputStream bytes = new ByteArrayOutputStream((int) file.sizeBytes());
    try {
      readFrom(holders, file, new FileReader(layout, 0, file.sizeBytes(), bytes));
    } catch (IOException e) {
      throw FileStoreException.io("download file " + file.digest(), e);
    }
    InlineFiles.store(folder(), Map.of(file, bytes.toByteArray()), _ -> copy);
  }

  /**
   * Writes the bytes from {@code start} up to {@code end}, from this node's copy or straight from
   * another's, so it needs no room. Throws an {@link IOException} only if the output does.
   */
  public void read(StoredFile file, long start, long end, OutputStream out) throws IOException {
    long position = start;
    Optional<SharedContent> own =
        position < end && folder().has(file) ? folder().share(file.digest()) : Optional.empty();
    if (own.isPresent()) {
      try (SharedContent content = own.get()) {
        FileReader reader = new FileReader(content.layout(), position, end, out);
        reader.from(content);
        position = reader.position();
      }
    }
    if (position < end) {
      // This deletes a damaged copy, or mends its list of chunks.
      var _ =
          FileChunks.isHuge(file.sizeBytes())
              ? FileJobs.await(huge.verifySoon(file), TAKE_WAIT)
              : folder().verify(file.digest());
      FilePeers.Survey survey = peers.survey(file.digest());
      List<NodeId> holders = List.copyOf(survey.holders(file));
      if (holders.isEmpty()) {
        throw peers.missing(file.digest(), survey);
      }
      readFrom(holders, file, new FileReader(peers.layout(file, holders), position, end, out));
    }
  }

  void readFrom(List<NodeId> holders, StoredFile file, FileReader reader) throws IOException {
    String reason = "no node offers it";
    int tries = 0;
    Deadline stalled = Deadline.after(TransferLimits.defaults().stalledAfter());
    while (tries < MAX_TRIES && !Thread.currentThread().isInterrupted()) {
      long before = reader.position();
      boolean isBusy = false;
      for (Source source : finder(file, holders).find().peers()) {
        try {
          reader.from(source);
          return;
        } catch (SourceException e) {
          reason = String.valueOf(e.getMessage());
          isBusy |= e.isWithoutPlace();
        }
      }
      if (isBusy && !stalled.isOver()) {
        Deadline.pauseUnlessInterrupted(BUSY_PAUSE);
        continue;
      }
      tries = reader.position() > before ? 0 : tries + 1;
      Deadline.pauseUnlessInterrupted(RETRY_AFTER.multipliedBy(tries));
    }
    if (reader.wrongSenders() >= holders.size()) {
      peers.askToVerify(file, holders);
    }
    throw new FileStoreException(
        Reason.UNAVAILABLE,
        "cannot download file %s: %s; try again".formatted(file.digest(), reason));
  }
}
