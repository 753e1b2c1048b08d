package io.mycelium.actors.agent.file;

import io.mycelium.actors.agent.file.FileEndpoint.Reply;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileChunks;
import io.mycelium.distribution.file.FileClaims;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLinks;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileStoreException.Reason;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** The fleet's files, as one node uses them. */
public record FleetFiles(FilePeers peers, FileFetcher fetcher) implements FileStore {
  /** Placement waits no longer for a node's answer. */
  private static final Duration HOLDERS_LIMIT = Duration.ofMillis(500);

  /** How often a second copy is tried while nodes do not answer, as when one is starting. */
  private static final int MAX_TRIES = 5;

  private static final Duration RETRY_AFTER = Duration.ofMillis(300);

  @Override
  public StoredFile add(Path file) {
    return peers.folder().add(file);
  }

  @Override
  public List<StoredFile> addAll(List<Path> files, BooleanSupplier mayMove, Progress ofEach) {
    return peers.folder().addAll(files, mayMove, _ -> {}, ofEach);
  }

  @Override
  public void prefetch(Collection<StoredFile> files) {
    try {
      new FileGroups(peers).prefetch(files);
    } catch (FileStoreException _) {
      // The fetch of each file reports the failure.
    }
  }

  @Override
  public FileLinks links() {
    return peers.folder().links();
  }

  @Override
  public FileClaims claims() {
    return peers.folder().claims();
  }

  @Override
  public void keep(Collection<StoredFile> files) {
    claims().addInputs(files);
    List<StoredFile> sought = new ArrayList<>();
    List<StoredFile> here = new ArrayList<>();
    FileCopy times = FileCopy.of(FileFolder.EMPTY, 0, 0);
    boolean alone = peers.nodes().get().members() == 1;
    for (StoredFile file : new LinkedHashSet<>(files)) {
      // A small file is not worth asking every node: at worst it gets a third copy.
      Optional<FileCopy> own =
          FileChunks.isSmall(file) ? peers.folder().storeAgain(file.digest()) : Optional.empty();
      if (own.isEmpty() || !own.get().file().equals(file)) {
        sought.add(file);
      } else if (!alone && !file.equals(FileFolder.EMPTY)) {
        here.add(file);
        times = times.merged(own.get());
      }
    }
    here.removeAll(new FileGroups(peers).copy(here, times));
    for (StoredFile file : here) {
      copyPatiently(times.withFile(file), Set.of(peers.nodes().get().self()));
    }
    if (!sought.isEmpty()) {
      FilePeers.Survey survey = peers.survey(digests(sought), true, FilePeers.ANSWER_LIMIT);
      for (StoredFile file : sought) {
        if (survey.holders(file).isEmpty()) {
          throw peers.missing(file.digest(), survey);
        }
        copyPatiently(survey.merged(file), survey.holders(file));
      }
    }
  }

  @Override
  public void keepAll(List<StoredFile> files) {
    keep(lacking(files));
  }

  /** Needs no room on this node. */
  @Override
  public byte[] read(StoredFile file) {
    return read(file, 0, file.sizeBytes());
  }

  /** The bytes from {@code start} up to {@code end}. */
  public byte[] read(StoredFile file, long start, long end) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    try {
      fetcher.read(file, start, end, content);
    } catch (IOException e) {
      throw FileStoreException.io("read file " + file.digest(), e);
    }
    return content.toByteArray();
  }

  /** Stores contents of at most one chunk each on two nodes. */
  public void write(List<byte[]> contents) {
    keepAll(InlineFiles.store(peers.folder(), contents, peers.folder()::newCopy));
  }

  /**
   * Starts the retention of files anew, and returns those with too few copies or no readable one.
   */
  public List<StoredFile> lacking(List<StoredFile> files) {
    claims().addInputs(files);
    FilePeers.Survey survey = peers.survey(digests(files), true, FilePeers.ANSWER_LIMIT);
    FileNodes nodes = peers.nodes().get();
    return files.stream()
        .filter(file -> !survey.hasReadable(file) || !nodes.suffice(survey.holders(file)))
        .toList();
  }

  /** The files that no node which answers has. */
  public List<StoredFile> absent(List<StoredFile> files) {
    FilePeers.Survey survey = peers.survey(digests(files), false, FilePeers.ANSWER_LIMIT);
    return files.stream().filter(file -> survey.holders(file).isEmpty()).toList();
  }

  private void copyPatiently(FileCopy copy, Set<NodeId> holders) {
    for (int tries = 1; ; tries++) {
      try {
        copy(copy, holders);
        return;
      } catch (FileStoreException e) {
        if (e.reason() != Reason.UNAVAILABLE
            || tries == MAX_TRIES
            || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        Deadline.pauseUnlessInterrupted(RETRY_AFTER.multipliedBy(tries));
      }
    }
  }

  /** Has one more node take a file if these holders are too few, or too close to each other. */
  void copy(FileCopy copy, Set<NodeId> holders) {
    Map<NodeId, Reply.Failed> failures = new LinkedHashMap<>();
    for (NodeId node : peers.nodes().get().takers(copy.file().digest(), holders)) {
      Optional<Reply.Failed> failure = peers.order(node, copy, holders, null);
      if (failure.isEmpty()) {
        return;
      }
      failures.put(node, failure.get());
    }
    if (!peers.nodes().get().suffice(holders)) {
      throw noSecondCopy(copy.file(), failures);
    }
  }

  private FileStoreException noSecondCopy(StoredFile file, Map<NodeId, Reply.Failed> failures) {
    Map<NodeId, String> names = peers.names().get();
    boolean full = !failures.isEmpty() && failures.values().stream().allMatch(Reply.Failed::full);
    String why =
        failures.entrySet().stream()
            .limit(3)
            .map(
                each ->
                    names.getOrDefault(each.getKey(), each.getKey().shortForm())
                        + ": "
                        + each.getValue().reason())
            .collect(Collectors.joining("; "));
    return new FileStoreException(
        full ? Reason.NO_ROOM : Reason.UNAVAILABLE,
        "file %s is on one node only, and no second node takes it (%s)%s"
            .formatted(
                file.digest(),
                why.isEmpty() ? "none can be reached" : why,
                full ? "" : "; see 'mycelium get nodes', and try again"));
  }

  @Override
  public Path fetch(StoredFile file, Progress progress) {
    return fetcher.fetch(file, progress);
  }

  @Override
  public Map<NodeId, Long> holders(Collection<StoredFile> files) {
    List<StoredFile> sought =
        files.stream().filter(file -> file.sizeBytes() > 0).distinct().toList();
    Map<NodeId, Long> bytes = new HashMap<>();
    if (!sought.isEmpty()) {
      FilePeers.Survey survey = peers.survey(digests(sought), false, HOLDERS_LIMIT);
      Set<WorkerCopies.Copy> hints = new HashSet<>(survey.onWorkers());
      hints.addAll(fetcher.workers().of(digests(sought)));
      Map<Digest, List<WorkerCopies.Copy>> onWorkers =
          hints.stream().collect(Collectors.groupingBy(WorkerCopies.Copy::digest));
      for (StoredFile file : sought) {
        Set<NodeId> nodes = new HashSet<>(survey.holders(file));
        onWorkers.getOrDefault(file.digest(), List.of()).forEach(copy -> nodes.add(copy.worker()));
        nodes.forEach(node -> bytes.merge(node, file.sizeBytes(), Long::sum));
      }
    }
    return bytes;
  }

  @Override
  public boolean isAbsent(StoredFile file) {
    FilePeers.Survey survey = peers.survey(file.digest());
    return survey.holders(file).isEmpty() && peers.isWhole(survey);
  }

  static List<Digest> digests(List<StoredFile> files) {
    return files.stream().map(StoredFile::digest).toList();
  }
}
