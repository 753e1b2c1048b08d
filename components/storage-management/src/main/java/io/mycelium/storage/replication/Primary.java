package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import io.mycelium.storage.volume.Checksums;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.History;
import io.mycelium.storage.volume.Label;
import io.mycelium.storage.volume.Records;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** A volume during one epoch on this node: reads from the local copy, and writes to all. */
final class Primary {
  private static final Duration RETRY = Duration.ofMillis(500);

  private final Records records;
  private final NodeId self;
  private final VolumeRecord volume;
  private final Link local;
  private final Disk disk;
  private final Repairs repairs;
  private final RangeLock ranges = new RangeLock();
  private final Object placement = new Object();
  private final Map<NodeId, Link> links = new ConcurrentHashMap<>();

  /** INVARIANT: it has every other node that the store may list as current. */
  private final Set<NodeId> current = ConcurrentHashMap.newKeySet();

  /** The current copies that are known to equal the local one, apart from writes under way. */
  private final Set<NodeId> compared = ConcurrentHashMap.newKeySet();

  private final Map<NodeId, MissedWrites> missed = new ConcurrentHashMap<>();

  private final Labels labels;

  /**
   * The record is the one that has started the epoch, and the label that of the local copy. The
   * epoch lasts as long as the link, which the disk uses.
   */
  Primary(Records records, VolumeRecord volume, Link local, Disk disk, Label label) {
    this.records = records;
    this.self = volume.copies().primary();
    this.volume = volume;
    this.local = local;
    this.disk = disk;
    this.repairs = new Repairs(this, volume, disk);
    this.labels = new Labels(label, volume.copies().history().last().id(), this::writeLabel);
    current.addAll(volume.copies().current());
    current.remove(self);
    volume.copies().nodes().stream()
        .filter(node -> !node.equals(self))
        .forEach(node -> missed.put(node, new MissedWrites()));
  }

  /** The writes of this epoch that a copy has missed since it was last made equal. */
  MissedWrites missedBy(NodeId node) {
    return missed.computeIfAbsent(node, _ -> new MissedWrites());
  }

  Label label() {
    return labels.label();
  }

  VolumeRecord volume() {
    return volume;
  }

  /** The lock for choosing the node of a copy. */
  Object placement() {
    return placement;
  }

  Disk disk() {
    return disk;
  }

  Repairs repairs() {
    return repairs;
  }

  RangeLock ranges() {
    return ranges;
  }

  /** Throws if the request can't be answered in this epoch; the client then sends it again. */
  Reply execute(Request request) throws IOException, InterruptedException {
    if (request.type() == Nbd.READ) {
      return read(request.offset(), request.length());
    }
    if (request.type() == Nbd.FLUSH && label().isClean() && label().generation() > 0) {
      // Every current copy is flushed, also one that is away now.
      return Reply.of(0);
    }
    // Overlapping writes must reach every copy in the same order.
    try (Registration _ = ranges.lock(request.offset(), request.length())) {
      for (NodeId node : current) {
        if (!isLinked(node)) {
          markStale(node, whyUnlinked(node));
        }
      }
      Reply reply = labels.update(request.type() != Nbd.FLUSH);
      reply = reply.error() != 0 ? reply : write(request, _ -> true);
      // A copy may have fallen behind, and the others must show that before the client is told.
      return reply.error() != 0 ? reply : labels.update(false);
    }
  }

  private Reply read(long offset, long length) throws IOException, InterruptedException {
    Reply reply = disk.readChecked(offset, length);
    if (reply.error() == Nbd.DAMAGED) {
      int page = Checksums.PAGE_BYTES;
      try (Registration _ = ranges.lock(offset - page, length + 2L * page)) {
        reply = repairs.read(offset, length);
      }
    }
    return switch (reply.error()) {
      case 0 -> reply;
      case Nbd.DAMAGED -> Reply.of(Nbd.EIO);
      default -> failedLocally(reply, Set.copyOf(links.keySet()));
    };
  }

  private Reply writeLabel(Label label) throws IOException, InterruptedException {
    return write(Labels.request(label), current::contains);
  }

  /** Writes to the local copy and the chosen ones. A current one that misses it becomes stale. */
  private Reply write(Request request, Predicate<NodeId> isChosen)
      throws IOException, InterruptedException {
    Map<NodeId, Link> targets = new HashMap<>(links);
    targets.keySet().removeIf(isChosen.negate());
    Map<NodeId, CompletableFuture<Reply>> replies = new HashMap<>();
    targets.forEach((node, link) -> replies.put(node, link.send(request)));
    Reply own = disk.execute(request);
    Set<NodeId> written = new HashSet<>();
    replies.forEach(
        (node, reply) -> {
          if (reply.join().error() == 0) {
            written.add(node);
          }
        });
    if (own.error() != 0) {
      Reply failure = failedLocally(own, written);
      // The request may have had a part of its effect, so the copies must be compared again.
      targets.values().forEach(link -> link.close(failure.problem()));
      return failure;
    }
    repairs.written(request.offset(), request.length());
    missed.forEach(
        (node, pages) -> {
          if (!written.contains(node) && request.offset() < volume.sizeBytes()) {
            pages.add(request.offset(), request.length());
          }
        });
    targets.forEach(
        (node, link) -> {
          if (!written.contains(node)) {
            link.close(Objects.requireNonNull(replies.get(node)).join().problem());
          }
        });
    for (NodeId node : current) {
      if (isChosen.test(node) && !written.contains(node)) {
        markStale(node, whyUnlinked(node));
      }
    }
    return own;
  }

  private String whyUnlinked(NodeId node) {
    Link link = links.get(node);
    return link == null || link.isOpen() ? "it is not connected" : link.whyClosed();
  }

  /** Whether writes have paused or lasted long, and {@link #clean} can succeed. */
  boolean isDueForCleaning() {
    return labels.isDue() && canClean();
  }

  private boolean canClean() {
    return !label().isClean() && current.stream().allMatch(this::isEqual);
  }

  /** Flushes all copies and labels them as equal, unless a current one is not ready for that. */
  void clean() throws IOException, InterruptedException {
    if (!canClean()) {
      return;
    }
    try (Registration _ = ranges.lockAll()) {
      labels.postpone();
      if (canClean() && write(Request.of(Nbd.FLUSH, 0, 0, 0), _ -> true).error() == 0) {
        labels.clean();
      }
    }
  }

  /** Records the generation that every current copy has, so that older files are recognised. */
  Copies withFloor(Copies copies) {
    long floor = Math.max(copies.history().floor(), labels.written());
    return copies.with(copies.history().withFloor(floor));
  }

  /** Whether a branch has begun since the floor was recorded. */
  boolean isDueForFloor(Copies known) {
    long start = known.history().last().start();
    return known.history().floor() <= start && labels.written() > start;
  }

  /** Whether this is the primary's copy, or a current one that is connected and compared. */
  boolean isEqual(NodeId node) {
    return node.equals(self) || (compared.contains(node) && isCurrent(node) && isLinked(node));
  }

  boolean isCurrent(NodeId node) {
    return current.contains(node);
  }

  /** The open links to current copies. */
  Map<NodeId, Link> currentLinks() {
    Map<NodeId, Link> open = new HashMap<>(links);
    open.entrySet().removeIf(it -> !isCurrent(it.getKey()) || !it.getValue().isOpen());
    return open;
  }

  /** Hands the volume to a copy that works; without one, the client gets the error. */
  Reply failedLocally(Reply reply, Set<NodeId> working) throws IOException, InterruptedException {
    Optional<NodeId> next =
        working.stream().filter(node -> current.contains(node) && isLinked(node)).findFirst();
    if (reply.error() != Reply.LOST && next.isEmpty()) {
      return reply;
    }
    if (reply.error() != Reply.LOST) {
      String note = "node %s has handed over: %s".formatted(self, reply.problem());
      settle(
          it ->
              it.current().contains(next.get())
                  ? it.servedBy(next.get()).withStale(self).noting(note)
                  : it);
    }
    close(reply.problem());
    throw new IOException(reply.problem());
  }

  boolean isLinked(NodeId node) {
    Link link = links.get(node);
    return link != null && link.isOpen();
  }

  /**
   * From its return on, the link gets every write.
   *
   * @param theirs the label of that copy
   * @return whether the copy should be equal already, so that a difference is damage
   * @throws IOException if the copy can't be used as it is listed
   */
  boolean join(NodeId node, Link link, Label theirs) throws IOException, InterruptedException {
    try (Registration _ = ranges.lockAll()) {
      compared.remove(node);
      boolean isEqual = admit(node, link, theirs);
      links.put(node, link);
      if (isEqual) {
        compared.add(node);
      }
      if (!isOpen()) {
        link.close(local.whyClosed());
      }
      return isEqual;
    }
  }

  private boolean admit(NodeId node, Link link, Label theirs)
      throws IOException, InterruptedException {
    Label ours = label();
    if (!isCurrent(node)) {
      if (theirs.generation() != Label.INCOMPLETE) {
        throw new IOException("it has missed a write");
      }
      return false;
    }
    if (theirs.generation() > ours.generation()) {
      String note = "node %s has handed over to the newer copy on %s".formatted(self, node);
      settle(it -> it.current().contains(node) ? it.servedBy(node).noting(note) : it);
      close(note);
      throw new IOException(note);
    }
    if (theirs.branch() != ours.branch() || theirs.generation() < ours.generation() - 1) {
      link.close("its file is older");
      markStale(node, link.whyClosed());
      throw new IOException(link.whyClosed());
    }
    // Without a generation, only the claim tells whether writes were under way.
    return theirs.equals(ours)
        && ours.isClean()
        && (ours.generation() > 0 || volume.claim().state() == Claim.State.FREE);
  }

  /** Lists a rebuilt copy as current, unless its link has missed a write. */
  void markCurrent(NodeId node, Link link, String note) throws IOException, InterruptedException {
    try (Registration _ = ranges.lockAll()) {
      // A flush is not held back by the range lock, and may write labels.
      synchronized (labels) {
        Reply reply = link.send(Labels.request(label())).join();
        if (reply.error() != 0) {
          link.close(reply.problem());
        }
        // A failed write closes the link and then reads the set, so one of the two sees the other.
        current.add(node);
      }
      missedBy(node).clear();
    }
    synchronized (this) {
      if (!link.isOpen()) {
        markStale(node, link.whyClosed());
        throw new IOException(link.whyClosed());
      }
      settle(it -> it.withCurrent(node).noting(note));
      compared.add(node);
    }
  }

  /** Returns when the store no longer lists the copy as current. */
  synchronized void markStale(NodeId node, String why) throws IOException, InterruptedException {
    if (current.contains(node)) {
      Optional.ofNullable(links.remove(node)).ifPresent(link -> link.close(why));
      long branch = History.newBranch();
      long generation = label().generation();
      settle(
          it ->
              it.withStale(node)
                  .with(it.history().branching(branch, generation))
                  .noting(it.staying().contains(node) ? lossOf(node, why) : it.note()));
      labels.continueOn(branch);
      current.remove(node);
    }
  }

  static String lossOf(NodeId node, String why) {
    return "the copy on %s is out of date: %s".formatted(node, why);
  }

  /** Repeats a change until the store has answered, or the epoch is over. */
  void settle(UnaryOperator<Copies> change) throws IOException, InterruptedException {
    while (isOpen()) {
      try {
        update(it -> it.with(change.apply(it.copies())));
        return;
      } catch (VolumeException e) {
        Deadline.pause(RETRY);
      }
    }
    throw new IOException(local.whyClosed());
  }

  /** Changes the record, unless the epoch is over. */
  void update(UnaryOperator<VolumeRecord> change) {
    var _ =
        records.update(
            volume,
            stored -> {
              closeIfOutdated(Optional.of(stored));
              if (!isOpen()) {
                throw Wire.unavailable("volume %s: %s".formatted(volume.name(), local.whyClosed()));
              }
              return change.apply(stored);
            });
  }

  private void closeIfOutdated(Optional<VolumeRecord> known) {
    VolumeRecord now = known.filter(it -> it.id().equals(volume.id())).orElse(null);
    if (now == null) {
      close("it was deleted");
    } else if (now.copies().epoch() != volume.copies().epoch()) {
      close("another node has taken over");
    } else if (now.sizeBytes() != volume.sizeBytes()) {
      close("it was expanded");
    }
  }

  /** Ends the epoch or a link if it is due; never waits. */
  void check(Predicate<NodeId> isMember) {
    Optional<VolumeRecord> known = records.known(volume.name());
    closeIfOutdated(known);
    if (!current.isEmpty()) {
      local.closeIfSilent();
    }
    links.forEach(
        (node, link) -> {
          link.closeIfSilent();
          if (!isMember.test(node)) {
            link.close("its node is down");
          } else if (!known.orElse(volume).copies().nodes().contains(node)) {
            link.close("it has moved");
          }
        });
  }

  boolean isOpen() {
    return local.isOpen();
  }

  void close(String reason) {
    local.close(reason);
    links.values().forEach(link -> link.close(reason));
  }
}
