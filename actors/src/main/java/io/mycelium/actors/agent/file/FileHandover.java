package io.mycelium.actors.agent.file;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileFolder;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** Copies the files that only a stopping node has to the members that stay. */
public final class FileHandover {
  private static final int COPIES_AT_ONCE = 4;

  private final FilePeers staying;
  private final Set<Digest> remaining = ConcurrentHashMap.newKeySet();

  /** A handover that counts only the copies on the nodes that stay. */
  public FileHandover(FilePeers peers, Predicate<NodeId> stays) {
    this.staying = peers.among(stays);
  }

  /** The last copies that were found so far and are not handed over. Thread-safe. */
  public Set<Digest> remaining() {
    return Collections.unmodifiableSet(remaining);
  }

  /**
   * Hands over the needed files, and then all others, since a later step may read any output. With
   * no member to take them, only the needed ones are looked for. Blocks.
   */
  public void run(Set<Digest> needed) {
    // A node that hangs would delay each of the following steps.
    FilePeers peers = staying.among(staying.answering()::contains);
    handOver(peers, FilePeers.copies(peers.folder(), List.copyOf(needed), false));
    for (int group = 0;
        group < FileFolder.GROUPS && !staying.nodes().get().others().isEmpty();
        group++) {
      handOver(peers, peers.folder().listAccessible(group));
    }
    // This fails for a copy or a group that was skipped, since that may have a last copy.
    peers.folder().unreadable().forEach(peers.folder()::find);
    if (!staying.nodes().get().others().isEmpty() && !peers.folder().unlistable().isEmpty()) {
      IntStream.range(0, FileFolder.GROUPS).forEach(peers.folder()::list);
    }
  }

  private void handOver(FilePeers peers, List<FileCopy> own) {
    FilePeers.Survey survey =
        peers.survey(
            own.stream().map(copy -> copy.file().digest()).toList(), false, FilePeers.ANSWER_LIMIT);
    Set<NodeId> self = Set.of(peers.nodes().get().self());
    List<FileCopy> last =
        own.stream()
            .filter(copy -> copy.file().sizeBytes() > 0 && survey.counted(copy.file()).equals(self))
            .sorted(Comparator.comparingLong(copy -> copy.file().sizeBytes()))
            .toList();
    last.forEach(copy -> remaining.add(copy.file().digest()));
    last.stream()
        .gather(Gatherers.mapConcurrent(COPIES_AT_ONCE, copy -> give(peers, copy, self)))
        .flatMap(Optional::stream)
        .forEach(remaining::remove);
  }

  /** The file's digest, if another node has taken it. */
  private static Optional<Digest> give(FilePeers peers, FileCopy copy, Set<NodeId> self) {
    for (NodeId node : peers.nodes().get().takers(copy.file().digest(), self)) {
      if (peers.order(node, copy, self, null).isEmpty()) {
        return Optional.of(copy.file().digest());
      }
    }
    return Optional.empty();
  }
}
