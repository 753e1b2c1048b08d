package io.mycelium.storage;

import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.api.TaskContext;
import io.mycelium.storage.replication.Health;
import io.mycelium.storage.replication.ReplicationManager;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.SnapshotFiles;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.Volume;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.storage.volume.VolumeRecord;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Changes which nodes have the copies of a volume. It only records the wish and waits: the primary
 * makes the new copies, and then drops the leaving ones.
 */
record Moves(Storage storage, ReplicationManager replication, TaskContext task) {
  private static final Duration POLL = Duration.ofMillis(250);

  /** A wait ends when a needed node has served no volumes for this many polls. */
  private static final int MAX_STUCK_POLLS = 240;

  /** Moves a node's copy. Without one, it moves the primary's copy, or only that role. */
  Volume move(String name, Optional<NodeId> from, NodeId to) throws InterruptedException {
    VolumeRecord volume = available(name);
    Copies copies = volume.copies();
    NodeId source = from.orElse(copies.primary());
    if (!copies.staying().contains(to)) {
      if (!copies.staying().contains(source)) {
        throw new VolumeException(
            Reason.WRONG_NODE,
            "node %s has no copy of %s that is to stay; give one of %s with --from"
                .formatted(source, name, copies.staying()));
      }
      requireTarget(volume, to);
      change(volume, it -> it.adding(to).withLeaving(source));
    } else if (from.isPresent() && !source.equals(to) && copies.staying().contains(source)) {
      throw new VolumeException(
          Reason.CONFLICT,
          "node %s has a copy of %s already; choose another, or see 'mycelium volume replicate'"
              .formatted(to, name));
    }
    await(
        volume,
        it -> !it.staying().contains(to) || (it.leaving().isEmpty() && it.current().contains(to)));
    if (!storage.volume(name).copies().staying().contains(to)) {
      throw VolumeException.unavailable(
          "the move of %s to node %s was undone, or that copy has failed; see 'mycelium volume list'"
              .formatted(name, to));
    }
    if (from.isEmpty()) {
      handOver(storage.volume(name), to);
    }
    return view(name);
  }

  /** Makes a current copy the primary. */
  void handOver(VolumeRecord volume, NodeId to) {
    String problem = replication.health(volume.name()).problem(volume, to);
    if (!problem.isEmpty()) {
      throw VolumeException.unavailable(problem);
    }
    var _ =
        storage
            .volumes()
            .update(
                volume,
                it -> it.copies().primary().equals(to) ? it : it.with(it.copies().servedBy(to)));
  }

  /** Changes the number of copies. Those that can't be served go first, and the primary's last. */
  Volume replicate(String name, int count) throws InterruptedException {
    VolumeRecord volume = available(name);
    Copies copies = volume.copies();
    List<NodeId> good = replication.health(name).good(volume);
    while (copies.staying().size() < count) {
      Optional<NodeId> back = copies.leaving().stream().findFirst();
      NodeId next = back.isPresent() ? back.get() : target(volume, copies.nodes());
      requireTarget(volume, next);
      copies = copies.adding(next);
    }
    for (NodeId node :
        copies.staying().stream()
            .sorted(
                Comparator.comparing((NodeId it) -> !it.equals(volume.copies().primary()))
                    .thenComparing(it -> !good.contains(it)))
            .skip(count)
            .toList()) {
      copies = copies.withLeaving(node);
    }
    Copies wanted = copies;
    change(
        volume,
        it -> {
          Copies next = it;
          for (NodeId node : wanted.nodes()) {
            next = wanted.leaving().contains(node) ? next.withLeaving(node) : next.adding(node);
          }
          return next;
        });
    await(volume, it -> it.leaving().isEmpty() && it.current().containsAll(it.nodes()));
    return view(name);
  }

  /** A node with room that is none of these. */
  NodeId target(VolumeRecord record, List<NodeId> taken) {
    return replication
        .withRoom(record, taken)
        .orElseThrow(
            () ->
                new VolumeException(
                    Reason.NO_SPACE,
                    "no further node serves volumes and has room for %s; add or resume one, or see 'mycelium describe resident storage'"
                        .formatted(record.name())));
  }

  private void requireTarget(VolumeRecord volume, NodeId node) {
    replication
        .health(volume.name())
        .requireReady(node, volume.copies().nodes().contains(node) ? 0 : volume.sizeBytes());
  }

  private VolumeRecord available(String name) {
    VolumeRecord volume = storage.volume(name).requireReady();
    Health health = replication.health(name);
    Volume seen = health.of(volume);
    if (seen.state().equals("unavailable")) {
      throw VolumeException.unavailable(
          "volume %s is unavailable: %s".formatted(name, seen.detail()));
    }
    if (!volume.copies().notes().difference().isEmpty()) {
      throw new VolumeException(Reason.CONFLICT, volume.copies().notes().difference());
    }
    health.requireReady(volume.copies().primary(), 0);
    health.requireUpdated(volume);
    return volume;
  }

  /** A volume is attached in one way with one copy, and in another with several. */
  private void change(VolumeRecord volume, UnaryOperator<Copies> change) {
    var _ =
        storage
            .volumes()
            .update(
                volume,
                it -> {
                  Copies next = change.apply(it.copies());
                  if (!it.copies().staying().equals(volume.copies().staying())) {
                    throw VolumeException.unavailable(
                        "the copies of %s have just changed; try again".formatted(it.name()));
                  }
                  if (it.claim().state() == Claim.State.ATTACHED
                      && !next.equals(it.copies())
                      && (!it.isReplicated() || next.staying().size() == 1)) {
                    it.claim().requireFree(it.name());
                  }
                  return it.with(next);
                });
  }

  /** Waits for as long as the nodes that are needed serve volumes. */
  void await(VolumeRecord volume, Predicate<Copies> isDone) throws InterruptedException {
    for (int stuck = 0; ; ) {
      VolumeRecord now = storage.volume(volume.name());
      if (isDone.test(now.copies())) {
        return;
      }
      Health health = replication.health(now.name());
      Volume seen = health.of(now);
      boolean canGoOn =
          !seen.state().equals("unavailable")
              && now.copies().notes().difference().isEmpty()
              && now.copies().staying().stream().allMatch(health::serves);
      stuck = canGoOn ? 0 : stuck + 1;
      if (stuck > MAX_STUCK_POLLS) {
        throw VolumeException.unavailable(
            "the copies of %s are not ready: %s; the change goes on once that is mended"
                .formatted(now.name(), seen.detail()));
      }
      task.progress(0, "copying %s; %s".formatted(now.name(), seen.detail()));
      if (task.awaitCancelled(POLL)) {
        throw new InterruptedException();
      }
    }
  }

  private Volume view(String name) {
    return replication.health(name).of(storage.volume(name));
  }

  /** Moves a snapshot's file. */
  VolumeRecord moveSnapshot(String name, NodeId to) throws InterruptedException {
    if (!to.equals(storage.self())) {
      Map<String, Object> input = Map.of("name", name, "to", to.value(), "snapshot", true);
      var _ = new Forwarding(storage, task).call(to, "move", input);
      return storage.snapshot(name);
    }
    try (Registration _ = storage.locks().lock(name)) {
      return fetch(name, to);
    }
  }

  private VolumeRecord fetch(String name, NodeId to) {
    VolumeRecord snapshot = storage.snapshot(name).requireReady();
    NodeId from = snapshot.copies().primary();
    if (from.equals(to)) {
      return snapshot;
    }
    // A mark from an earlier move would have the file deleted while it is written.
    synchronized (storage.files()) {
      storage.trash(to).remove(List.of(snapshot.id()));
    }
    try {
      // After a restore, the only file may be here already.
      if (!new SnapshotFiles(storage.files()).isWhole(snapshot)) {
        replication.fetch(snapshot, task);
      }
    } catch (VolumeException e) {
      storage.files().delete(snapshot.id());
      throw e;
    }
    VolumeRecord moved =
        storage
            .snapshots()
            .update(
                snapshot,
                it -> it.copies().primary().equals(from) ? it.with(Copies.of(to, List.of())) : it);
    if (!moved.copies().primary().equals(to)) {
      storage.files().delete(snapshot.id());
      throw VolumeException.unavailable(
          "snapshot %s has moved meanwhile; try again".formatted(name));
    }
    storage.trash(from).add(snapshot.id());
    return moved;
  }
}
