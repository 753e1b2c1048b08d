package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Records;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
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
  private final RangeLock ranges = new RangeLock();
  private final Object placement = new Object();
  private final Map<NodeId, Link> links = new ConcurrentHashMap<>();

  /** INVARIANT: it has every other node that the store may list as current. */
  private final Set<NodeId> current = ConcurrentHashMap.newKeySet();

  /** The record is the one that has started the epoch. */
  Primary(Records records, VolumeRecord volume, Link local) {
    this.records = records;
    this.self = volume.copies().primary();
    this.volume = volume;
    this.local = local;
    current.addAll(volume.copies().current());
    current.remove(self);
  }

  VolumeRecord volume() {
    return volume;
  }

  /** The lock for choosing the node of a copy. */
  Object placement() {
    return placement;
  }

  RangeLock ranges() {
    return ranges;
  }

  /** Throws if the request can't be answered in this epoch; the client then sends it again. */
  Reply execute(Request request) throws IOException, InterruptedException {
    if (request.type() == Nbd.READ) {
      Reply reply = local.send(request).join();
      return reply.error() == 0 ? reply : failedLocally(reply, Set.copyOf(links.keySet()));
    }
    // Overlapping writes must reach every copy in the same order.
    try (Registration _ = ranges.lock(request.offset(), request.length())) {
      Map<NodeId, Link> targets = new HashMap<>(links);
      Map<NodeId, CompletableFuture<Reply>> replies = new HashMap<>();
      CompletableFuture<Reply> own = local.send(request);
      targets.forEach((node, link) -> replies.put(node, link.send(request)));
      Set<NodeId> written = new HashSet<>();
      replies.forEach(
          (node, reply) -> {
            if (reply.join().error() == 0) {
              written.add(node);
            }
          });
      if (own.join().error() != 0) {
        return failedLocally(own.join(), written);
      }
      targets.forEach(
          (node, link) -> {
            if (!written.contains(node)) {
              link.close(replies.getOrDefault(node, own).join().problem());
            }
          });
      for (NodeId node : current) {
        if (!written.contains(node)) {
          Link link = targets.get(node);
          markStale(node, link == null ? "it is not connected" : link.whyClosed());
        }
      }
      return own.join();
    }
  }

  /** Hands the volume to a copy that works; without one, the client gets the error. */
  private Reply failedLocally(Reply reply, Set<NodeId> working)
      throws IOException, InterruptedException {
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

  private boolean isLinked(NodeId node) {
    Link link = links.get(node);
    return link != null && link.isOpen();
  }

  /** From its return on, the link gets every write. */
  void join(NodeId node, Link link) throws InterruptedException {
    try (Registration _ = ranges.lockAll()) {
      links.put(node, link);
    }
    if (!isOpen()) {
      link.close(local.whyClosed());
    }
  }

  /** Lists a rebuilt copy as current, unless its link has missed a write. */
  synchronized void markCurrent(NodeId node, Link link, String note)
      throws IOException, InterruptedException {
    // A failed write closes the link and then reads the set, so one of the two sees the other.
    current.add(node);
    if (!link.isOpen()) {
      throw new IOException(link.whyClosed());
    }
    settle(it -> it.withCurrent(node).noting(note));
  }

  /** Returns when the store no longer lists the copy as current. */
  synchronized void markStale(NodeId node, String why) throws IOException, InterruptedException {
    if (current.contains(node)) {
      Optional.ofNullable(links.remove(node)).ifPresent(link -> link.close(why));
      settle(it -> it.withStale(node).noting(lossOf(node, why)));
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
    closeIfOutdated(records.known(volume.name()));
    if (!current.isEmpty()) {
      local.closeIfSilent();
    }
    links.forEach(
        (node, link) -> {
          link.closeIfSilent();
          if (!isMember.test(node)) {
            link.close("its node is down");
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
