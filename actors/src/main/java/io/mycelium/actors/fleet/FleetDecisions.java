package io.mycelium.actors.fleet;

import io.mycelium.actors.fleet.FleetState.Node;
import io.mycelium.actors.fleet.FleetState.Standing;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.api.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The membership rules of {@link FleetSupervisor}, as pure functions that return events. */
public final class FleetDecisions {
  /** The most nodes that one fleet records. */
  public static final int MAX_NODES = 4_096;

  /** The most rounds in which the supervisor tells all nodes once. */
  private static final int MAX_TELL_ROUNDS = 16;

  private FleetDecisions() {}

  /** How many nodes are told in one round: the usual number, or more in a large fleet. */
  static int toldAtOnce(FleetState state, int usual) {
    return Math.max(usual, Math.ceilDiv(state.nodes().size(), MAX_TELL_ROUNDS));
  }

  /** The reason why this incarnation may not join; empty if it may. */
  static Optional<String> refusal(FleetState state, FleetCommand.NodeJoined joined) {
    Optional<Node> known = state.node(joined.node());
    if (known.isEmpty()) {
      return state.nodes().size() < MAX_NODES
          ? Optional.empty()
          : Optional.of(
              "the fleet has %d nodes, the limit is %d: take lost nodes out with 'mycelium node remove', or use another fleet"
                  .formatted(state.nodes().size(), MAX_NODES));
    }
    Node node = known.get();
    if (joined.incarnation() < node.incarnation()) {
      return Optional.of(
          "node %s has restarted: given incarnation=%d, known=%d"
              .formatted(joined.node().shortForm(), joined.incarnation(), node.incarnation()));
    }
    if (joined.incarnation() == node.incarnation() && node.standing() != Standing.PRESENT) {
      return Optional.of(
          "node %s was lost with incarnation=%d: restart it"
              .formatted(joined.node().shortForm(), joined.incarnation()));
    }
    return Optional.empty();
  }

  /** The events of a refused join: a stale incarnation is recorded, a full fleet is not. */
  static List<FleetEvent> refused(FleetState state, FleetCommand.NodeJoined joined) {
    return state
        .node(joined.node())
        .<List<FleetEvent>>map(
            known ->
                List.of(
                    new FleetEvent.StaleRefused(
                        joined.node(), joined.incarnation(), known.incarnation())))
        .orElse(List.of());
  }

  /** Records a join; the first nodes become dedicated sclerotia in the same write. */
  static List<FleetEvent> joined(FleetState state, FleetCommand.NodeJoined joined) {
    if (refusal(state, joined).isPresent()
        || state.node(joined.node()).map(Node::incarnation).orElse(0L) == joined.incarnation()) {
      return List.of();
    }
    FleetEvent event =
        new FleetEvent.NodeJoined(
            joined.node(), joined.incarnation(), joined.kind(), joined.memberUid());
    FleetState after = state.after(event);
    Node node = after.node(joined.node()).orElseThrow();
    return node.term() > 0
            || after.isWorker(joined.node())
            || node.kind() != NodeKind.RHIZOMORPH
            || after.roles().promotion() != null
            || after.sclerotia().size()
                >= Math.min(FleetState.MAX_DEDICATED, after.roles().wanted())
        ? List.of(event)
        : List.of(event, new FleetEvent.SclerotiumDesignated(joined.node(), after.term() + 1));
  }

  /** Records the loss of an incarnation, unless it is outdated or already recorded. */
  static List<FleetEvent> removed(FleetState state, NodeId node, long incarnation) {
    Optional<Node> known = state.node(node);
    boolean isNews =
        known.isEmpty()
            ? state.nodes().size() < MAX_NODES
            : incarnation > known.get().incarnation()
                || (incarnation == known.get().incarnation()
                    && known.get().standing() == Standing.PRESENT);
    return isNews ? List.of(new FleetEvent.NodeLost(node, incarnation)) : List.of();
  }

  /** Records a loss for a worker's recorded incarnation only, since a worker may claim any. */
  static List<FleetEvent> workerGone(FleetState state, NodeId node, long incarnation) {
    return state.isWorker(node) && state.node(node).orElseThrow().incarnation() == incarnation
        ? removed(state, node, incarnation)
        : List.of();
  }

  /** Drops a worker once its {@code NodeActor} knows that it has ended. */
  static List<FleetEvent> forgetWorker(FleetState state, NodeId node) {
    return state
        .node(node)
        .filter(known -> state.isWorker(node) && known.term() == 0)
        .filter(known -> known.standing() == Standing.MOURNED)
        .<List<FleetEvent>>map(_ -> List.of(new FleetEvent.WorkerForgotten(node)))
        .orElse(List.of());
  }

  /**
   * Drops a revoked node once its {@code NodeActor} knows that it has ended, and it has no role.
   */
  static List<FleetEvent> forgetMember(FleetState state, NodeId node, Set<NodeId> revoked) {
    // A promotion may name the node, and ends soon.
    return state
        .node(node)
        .filter(known -> revoked.contains(node) && state.roles().promotion() == null)
        .filter(known -> known.standing() == Standing.MOURNED && !known.kind().isSclerotium())
        .<List<FleetEvent>>map(_ -> List.of(new FleetEvent.MemberForgotten(node)))
        .orElse(List.of());
  }

  /** Records a loss if the member that left the cluster is the node's latest incarnation. */
  static List<FleetEvent> memberGone(FleetState state, NodeId node, long memberUid) {
    return state
        .node(node)
        .filter(known -> known.memberUid() == memberUid)
        .map(known -> removed(state, node, known.incarnation()))
        .orElse(List.of());
  }

  /** Records the acknowledgement if the {@code NodeActor} knows the loss or a later start. */
  static List<FleetEvent> acknowledged(
      FleetState state, NodeId node, long knownIncarnation, boolean knownLost) {
    return state
        .node(node)
        .filter(known -> known.standing() == Standing.LOST)
        .filter(
            known ->
                knownIncarnation > known.incarnation()
                    || (knownLost && knownIncarnation == known.incarnation()))
        .<List<FleetEvent>>map(
            known -> List.of(new FleetEvent.LossAcknowledged(node, known.incarnation())))
        .orElse(List.of());
  }

  /**
   * Designates a dedicated sclerotium again if its {@code NodeActor} lost that kind at a restart,
   * as a journal of release 0.1.0 may record. Only a new term changes the kind there.
   */
  static List<FleetEvent> forgotten(FleetState state, NodeId node, NodeKind kind, long term) {
    return state
        .node(node)
        .filter(known -> known.kind() == NodeKind.DEDICATED_SCLEROTIUM && known.kind() != kind)
        .filter(known -> known.standing() == Standing.PRESENT && known.term() == term)
        .<List<FleetEvent>>map(
            known -> List.of(new FleetEvent.SclerotiumDesignated(node, state.term() + 1)))
        .orElse(List.of());
  }

  /** The lost nodes whose {@code NodeActor} has not acknowledged the loss, sorted by id. */
  static List<NodeId> unmourned(FleetState state) {
    return withStanding(state, Standing.LOST);
  }

  /** The members that are recorded as present, sorted by id. */
  static List<NodeId> present(FleetState state) {
    return withStanding(state, Standing.PRESENT).stream()
        .filter(id -> !state.isWorker(id))
        .toList();
  }

  /** The incarnation of each worker that is recorded as present. */
  static Map<NodeId, Long> presentWorkers(FleetState state) {
    Map<NodeId, Long> workers = new HashMap<>();
    state
        .nodes()
        .forEach(
            (id, node) -> {
              if (node.memberUid() == FleetState.WORKER_UID
                  && node.standing() == Standing.PRESENT) {
                workers.put(id, node.incarnation());
              }
            });
    return workers;
  }

  private static List<NodeId> withStanding(FleetState state, Standing standing) {
    List<NodeId> nodes = new ArrayList<>();
    state
        .nodes()
        .forEach(
            (id, node) -> {
              if (node.standing() == standing) {
                nodes.add(id);
              }
            });
    nodes.sort(null);
    return nodes;
  }
}
