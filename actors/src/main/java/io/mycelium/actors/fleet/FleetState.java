package io.mycelium.actors.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.witness.WitnessChain;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Folding;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of {@link FleetSupervisor}: nodes, roles and the latest term. INVARIANT: terms and each
 * node's incarnation only grow. Nodes of a sclerotium kind hold the role, present or not; no event
 * raises their number above {@link Roles#wanted}.
 */
@EventType(name = "fleet.state", version = 2)
public record FleetState(Map<NodeId, Node> nodes, long term, Roles roles)
    implements Folding<FleetEvent, FleetState> {
  /** How many of the first nodes to join become dedicated sclerotia. */
  public static final int MAX_DEDICATED = 3;

  /** Stands for the member UID of a worker, which has none. */
  public static final long WORKER_UID = -1;

  /** The state before the first node joins. */
  public static final FleetState EMPTY = new FleetState(Map.of(), 0, Roles.EMPTY);

  /** The codec of snapshots. */
  public static final EventCodec<FleetState> CODEC =
      EventCodec.of(FleetState.class).withUpcast("fleet.state", 1, FleetState::withFirstRoles);

  /** Copies the map. */
  public FleetState {
    nodes = Map.copyOf(nodes);
  }

  /**
   * The supervisor's record of one node.
   *
   * @param incarnation the latest known incarnation
   * @param term the term under which the node got its kind; 0 if the supervisor never set it
   * @param memberUid the cluster uid of that incarnation's process
   */
  public record Node(
      long incarnation, NodeKind kind, long term, long memberUid, Standing standing) {}

  /** The membership status of a node's latest incarnation. */
  public enum Standing {
    /** A member of the cluster, as far as the supervisor knows. */
    PRESENT,
    /** Removed from the cluster; its {@code NodeActor} has not acknowledged the loss yet. */
    LOST,
    /** Removed from the cluster; its {@code NodeActor} has acknowledged the loss. */
    MOURNED
  }

  /** A node by its id. */
  public Optional<Node> node(NodeId node) {
    return Optional.ofNullable(nodes.get(node));
  }

  /** Whether a node joined as a worker the last time. */
  public boolean isWorker(NodeId node) {
    return node(node).filter(known -> known.memberUid() == WORKER_UID).isPresent();
  }

  /** The number of dedicated sclerotia, lost ones included. */
  public long dedicated() {
    return nodes.values().stream()
        .filter(node -> node.kind() == NodeKind.DEDICATED_SCLEROTIUM)
        .count();
  }

  /** The nodes that hold the role of sclerotium, lost ones included, in the order of their ids. */
  public List<NodeId> sclerotia() {
    return nodes.entrySet().stream()
        .filter(node -> node.getValue().kind().isSclerotium())
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  @Override
  public FleetState after(FleetEvent event) {
    return switch (event) {
      case FleetEvent.NodeJoined joined -> joined(joined);
      case FleetEvent.SclerotiumDesignated(NodeId node, long next) ->
          granted(node, NodeKind.DEDICATED_SCLEROTIUM, next).with(roles.designated(node));
      case FleetEvent.NodeLost(NodeId node, long incarnation) -> lost(node, incarnation);
      case FleetEvent.LossAcknowledged(NodeId node, long incarnation) -> mourned(node, incarnation);
      case FleetEvent.Forgotten forgotten -> without(forgotten.node());
      case FleetEvent.StaleRefused refused -> this;
      case FleetEvent.SclerotiaConfigured(int count) -> with(roles.wanting(count));
      case FleetEvent.PromotionStarted started -> {
        check(started.term() > term && roles.promotion() == null, started);
        yield new FleetState(nodes, started.term(), roles.promoting(started));
      }
      case FleetEvent.PromotionPreloaded preloaded -> this;
      case FleetEvent.PromotionReverted reverted -> with(roles.reverted(reverted));
      case FleetEvent.SclerotiumPromoted promoted ->
          granted(promoted.node(), promoted.kind(), promoted.term()).with(roles.promoted(promoted));
      case FleetEvent.SclerotiumDemoted demoted ->
          granted(demoted.node(), NodeKind.RHIZOMORPH, demoted.term()).with(roles.demoted(demoted));
      case FleetEvent.WitnessesAdopted(var set) ->
          with(roles.witnessedBy(WitnessChain.startingAt(set)));
      case FleetEvent.WitnessesProposed(var successors) ->
          with(roles.witnessedBy(roles.witnesses().proposing(successors)));
      case FleetEvent.WitnessesGranted(var grant) ->
          with(roles.witnessedBy(roles.witnesses().granted(grant)));
    };
  }

  private FleetState joined(FleetEvent.NodeJoined joined) {
    Optional<Node> known = node(joined.node());
    check(known.map(Node::incarnation).orElse(0L) < joined.incarnation(), joined);
    // A kind that the supervisor granted survives a restart; else the configured kind applies.
    boolean decided = known.isPresent() && known.get().term() > 0;
    return with(
        joined.node(),
        new Node(
            joined.incarnation(),
            decided ? known.get().kind() : joined.kind(),
            decided ? known.get().term() : 0,
            joined.memberUid(),
            Standing.PRESENT));
  }

  private FleetState granted(NodeId id, NodeKind kind, long next) {
    check(next > term, id);
    Node node = node(id).orElseThrow();
    Node changed = new Node(node.incarnation(), kind, next, node.memberUid(), node.standing());
    return new FleetState(with(id, changed).nodes, next, roles);
  }

  private FleetState lost(NodeId id, long incarnation) {
    Node node = node(id).orElse(new Node(0, NodeKind.RHIZOMORPH, 0, 0, Standing.MOURNED));
    check(node.incarnation() <= incarnation, id);
    return with(
        id, new Node(incarnation, node.kind(), node.term(), node.memberUid(), Standing.LOST));
  }

  private FleetState mourned(NodeId id, long incarnation) {
    Node node = node(id).orElseThrow();
    check(node.incarnation() == incarnation && node.standing() == Standing.LOST, id);
    return with(
        id, new Node(incarnation, node.kind(), node.term(), node.memberUid(), Standing.MOURNED));
  }

  private FleetState without(NodeId id) {
    Map<NodeId, Node> fewer = new HashMap<>(nodes);
    check(fewer.remove(id) != null, id);
    return new FleetState(fewer, term, roles.without(id));
  }

  private FleetState with(NodeId id, Node node) {
    Map<NodeId, Node> more = new HashMap<>(nodes);
    more.put(id, node);
    return new FleetState(more, term, roles);
  }

  private FleetState with(Roles next) {
    return new FleetState(nodes, term, next);
  }

  /** Version 1 had dedicated sclerotia only, and no record of witnesses. */
  private static ObjectNode withFirstRoles(ObjectNode state) {
    ObjectNode roles = state.putObject("roles").put("wanted", MAX_DEDICATED).putNull("promotion");
    ObjectNode candidacies = roles.putObject("candidacies");
    for (Map.Entry<String, JsonNode> node : state.path("nodes").properties()) {
      if (node.getValue().path("term").asLong() > 0) {
        candidacies
            .putObject(node.getKey())
            .put("preference", "DEDICATED")
            .put("restUntilMs", 0)
            .put("retryAtMs", 0)
            .put("failure", "");
      }
    }
    ObjectNode witnesses = roles.putObject("witnesses");
    witnesses.putObject("current").put("appointment", 0).put("serial", 0).putArray("nodes");
    witnesses.putArray("grants");
    witnesses.putArray("proposed");
    return state;
  }

  private void check(boolean holds, Object what) {
    if (!holds) {
      throw new IllegalStateException("%s does not follow from %s".formatted(what, this));
    }
  }
}
