package io.mycelium.storage;

import io.mycelium.api.NodeId;
import io.mycelium.storage.replication.Health;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.storage.volume.VolumeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The operation {@code mycelium.drain}: what a node's drain, resumption or removal means for the
 * data.
 */
record Drain(Storage storage, Moves moves, NodeId node) {
  private static final int MAX_NAMED = 200;
  private static final String REMEDY =
      "move each with 'mycelium volume move NAME --to NODE' (a snapshot with --snapshot), or delete it";

  /** Does a step, and names what has its last copy on the node afterwards. */
  Map<String, Object> run(String step) throws InterruptedException {
    List<String> failures = new ArrayList<>();
    switch (step) {
      case "check" -> {}
      case "drain" -> storage.drained().add(node.value());
      case "resume" -> storage.drained().remove(List.of(node.value()));
      case "move" -> {
        attempt(volumes(), this::evacuate, failures);
        attempt(snapshots(), it -> moves.moveSnapshot(it.name(), target(it)), failures);
      }
      case "removed" -> {
        storage.drained().remove(List.of(node.value()));
        attempt(volumes(), this::replace, failures);
      }
      default ->
          throw new VolumeException(
              Reason.INVALID,
              "the step '%.40s' is none of check, drain, move, resume and removed".formatted(step));
    }
    Health health = moves.replication().health("");
    List<String> last =
        Stream.concat(
                volumes().stream()
                    .filter(it -> others(health, it).isEmpty())
                    .map(it -> "volume " + it.name()),
                snapshots().stream().map(it -> "snapshot " + it.name()))
            .limit(MAX_NAMED)
            .toList();
    String cause = failures.isEmpty() ? "" : failures.getFirst() + "; then ";
    return Map.of("last", last, "remedy", cause + REMEDY);
  }

  private interface Change {
    Object apply(VolumeRecord record) throws InterruptedException;
  }

  private static void attempt(List<VolumeRecord> records, Change change, List<String> failures)
      throws InterruptedException {
    for (VolumeRecord record : records) {
      try {
        var _ = change.apply(record);
      } catch (VolumeException e) {
        failures.add(String.valueOf(e.getMessage()));
      }
    }
  }

  private List<VolumeRecord> volumes() {
    return storage.volumes().loadAll().stream().filter(this::isHere).toList();
  }

  private List<VolumeRecord> snapshots() {
    return storage.snapshots().loadAll().stream().filter(this::isHere).toList();
  }

  private boolean isHere(VolumeRecord record) {
    return record.ready() && record.copies().nodes().contains(node);
  }

  /** The other good copies. While copies differ, this node's may be the only good one. */
  private List<NodeId> others(Health health, VolumeRecord volume) {
    Copies copies = volume.copies();
    boolean mayBeBest = !copies.notes().difference().isEmpty() && storage.isMember(node);
    return health.good(volume).stream().filter(it -> !it.equals(node) && !mayBeBest).toList();
  }

  private NodeId target(VolumeRecord record) {
    Stream<NodeId> drained = storage.drained().load().stream().map(NodeId::new);
    return moves.target(record, Stream.concat(drained, record.copies().nodes().stream()).toList());
  }

  /** Leaves a good copy and the role of primary on other nodes. */
  private VolumeRecord evacuate(VolumeRecord listed) throws InterruptedException {
    String name = listed.name();
    VolumeRecord volume = storage.volume(name);
    Health health = moves.replication().health(name);
    if (others(health, volume).isEmpty()) {
      List<NodeId> rest =
          volume.copies().staying().stream().filter(it -> !it.equals(node)).toList();
      if (rest.stream().noneMatch(health::serves)) {
        NodeId from = rest.isEmpty() ? node : rest.getFirst();
        var _ = moves.move(name, Optional.of(from), target(volume));
      } else {
        moves.await(volume, it -> it.current().stream().anyMatch(other -> !other.equals(node)));
      }
    }
    return handedOver(storage.volume(name));
  }

  private VolumeRecord handedOver(VolumeRecord volume) {
    if (volume.copies().primary().equals(node)) {
      others(moves.replication().health(volume.name()), volume).stream()
          .findFirst()
          .ifPresent(next -> moves.handOver(volume, next));
    }
    return volume;
  }

  /** The node will not return, so its copy is replaced without the usual wait. */
  private VolumeRecord replace(VolumeRecord volume) {
    if (others(moves.replication().health(volume.name()), volume).isEmpty()) {
      return volume;
    }
    NodeId next = target(handedOver(volume));
    return storage.volumes().update(volume, it -> it.with(it.copies().replacing(node, next)));
  }
}
