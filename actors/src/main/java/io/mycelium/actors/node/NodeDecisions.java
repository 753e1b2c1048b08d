package io.mycelium.actors.node;

import io.mycelium.api.ComponentId;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** The rules of {@link NodeActor}; an outdated incarnation or term is refused and recorded. */
final class NodeDecisions {
  /** Instances probed per registration; more than register at once, so that the list shrinks. */
  static final int ASKED_AT_ONCE = 16;

  private NodeDecisions() {}

  /** Why a start is not possible; empty when it is. */
  static Optional<String> refusal(String start, NodeKind kind, String zone) {
    if (kind == NodeKind.HYPHA || kind == NodeKind.DYNAMIC_SCLEROTIUM) {
      return Optional.of(
          "a node is set up as RHIZOMORPH or DEDICATED_SCLEROTIUM, not as %s".formatted(kind));
    }
    if (start.isEmpty() || start.length() > NodeState.MAX_NAME_LENGTH) {
      return Optional.of(
          "the start id has %d characters, allowed are 1 to %d"
              .formatted(start.length(), NodeState.MAX_NAME_LENGTH));
    }
    return zone.length() > NodeState.MAX_NAME_LENGTH
        ? Optional.of(
            "zone has %d characters, allowed are %d"
                .formatted(zone.length(), NodeState.MAX_NAME_LENGTH))
        : Optional.empty();
  }

  /**
   * Records the start of a process. The same process keeps its incarnation, unless it was declared
   * lost, which voided its leases. A promotion survives restarts until the supervisor revokes it.
   */
  static List<NodeEvent> start(
      NodeState state, String start, NodeKind kind, String zone, Capacity capacity) {
    if (state.incarnation() > 0 && state.start().equals(start) && !state.lost()) {
      return List.of();
    }
    boolean promoted = state.term() > 0 && kind == NodeKind.RHIZOMORPH;
    return List.of(
        new NodeEvent.Started(
            state.incarnation() + 1, start, promoted ? state.kind() : kind, zone, capacity));
  }

  /** Why an instance cannot be listed; empty if it can be or already is. */
  static Optional<String> refusal(NodeState state, ComponentId component) {
    if (state.incarnation() == 0) {
      return Optional.of("its node has never started");
    }
    return !state.instances().contains(component)
            && state.instances().size() >= NodeState.MAX_INSTANCES
        ? Optional.of(
            "its node has %d instances, allowed are %d"
                .formatted(state.instances().size(), NodeState.MAX_INSTANCES))
        : Optional.empty();
  }

  /** Lists an instance once. */
  static List<NodeEvent> register(NodeState state, ComponentId component) {
    return state.instances().contains(component)
        ? List.of()
        : List.of(new NodeEvent.InstanceListed(component));
  }

  /** Takes an instance off the list. */
  static List<NodeEvent> unregister(NodeState state, ComponentId component) {
    return state.instances().contains(component)
        ? List.of(new NodeEvent.InstanceUnlisted(component))
        : List.of();
  }

  /**
   * The instances to probe once the list has grown long. A few are probed each time, so that a
   * node's start does not wake thousands of empty instances.
   *
   * @param turn counts the calls, so that every instance is probed in turn
   */
  static List<ComponentId> askable(NodeState state, long turn) {
    int listed = state.instances().size();
    return listed <= NodeState.REMEMBERED_INSTANCES
        ? List.of()
        : LongStream.range(turn * ASKED_AT_ONCE, (turn + 1) * ASKED_AT_ONCE)
            .mapToObj(each -> state.instances().get((int) (each % listed)))
            .toList();
  }

  /** Records a change of the node's capacity. */
  static List<NodeEvent> capacity(NodeState state, long incarnation, Capacity capacity) {
    if (incarnation < state.incarnation()) {
      return stale(state, "change-capacity", "incarnation", incarnation, state.incarnation());
    }
    return state.capacity().equals(capacity)
        ? List.of()
        : List.of(new NodeEvent.CapacityChanged(capacity));
  }

  /** Records that the node is drained or resumed. */
  static List<NodeEvent> drained(NodeState state, boolean drained) {
    if (state.drained() == drained) {
      return List.of();
    }
    return List.of(drained ? new NodeEvent.Drained() : new NodeEvent.Resumed());
  }

  /** Why a change of kind is refused; empty when it is not. */
  static Optional<String> refusal(NodeState state, NodeKind kind, long term) {
    if (kind == NodeKind.HYPHA) {
      return Optional.of("a member of the fleet does not become a HYPHA");
    }
    if (term < state.term()) {
      return Optional.of("term %d is older than %d".formatted(term, state.term()));
    }
    return term == state.term() && kind != state.kind()
        ? Optional.of("term %d has already made it a %s".formatted(term, state.kind()))
        : Optional.empty();
  }

  /** Records a change of kind under a newer term. */
  static List<NodeEvent> kind(NodeState state, NodeKind kind, long term) {
    if (term < state.term()) {
      return stale(state, "change-kind", "term", term, state.term());
    }
    return term == state.term() || refusal(state, kind, term).isPresent()
        ? List.of()
        : List.of(new NodeEvent.KindChanged(kind, term));
  }

  /** Records a deliberate stop, unless this incarnation has already ended. */
  static List<NodeEvent> stopping(NodeState state, long incarnation) {
    return incarnation != state.incarnation()
            || state.lost()
            || state.stopped().contains(incarnation)
        ? List.of()
        : List.of(new NodeEvent.Stopping(incarnation));
  }

  /** Records the loss of this incarnation; idempotent. */
  static List<NodeEvent> lost(NodeState state, long incarnation) {
    if (incarnation < state.incarnation()) {
      return stale(state, "lost", "incarnation", incarnation, state.incarnation());
    }
    return incarnation > state.incarnation() || state.lost()
        ? List.of()
        : List.of(new NodeEvent.Lost(incarnation));
  }

  private static List<NodeEvent> stale(
      NodeState state, String command, String number, long given, long known) {
    NodeEvent.StaleRefused stale = new NodeEvent.StaleRefused(command, number, given, known);
    return state.refused().contains(stale) ? List.of() : List.of(stale);
  }
}
