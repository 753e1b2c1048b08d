package io.mycelium.audit.views;

import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.distribution.reputation.SourceStanding;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.NodeFacts;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Shows nodes, from the records of the supervisor, the node's {@code NodeActor} and its card. */
public final class NodeFactsView {
  /** The source of the knowledge that a node exists. */
  public enum Source {
    /** The supervisor, from the event log. */
    LOG,
    /** The node itself, by gossip, while the supervisor can't be asked: its term is not known. */
    GOSSIP
  }

  private NodeFactsView() {}

  /**
   * A node.
   *
   * @param line the supervisor's record of the node
   * @param state the state of its {@code NodeActor}; null if that did not answer
   * @param card its card; null if none was received
   * @param reachable whether it is a member that this node reaches
   * @param source the source of the knowledge that the node exists
   */
  public static Resource of(
      FleetReply.NodeLine line,
      @Nullable NodeState state,
      @Nullable NodeCard card,
      boolean reachable,
      Source source) {
    Resource node =
        Resource.of(
            line.node().value(),
            new NodeFacts.Summary(
                line.node().value(),
                lower(line.kind().name()),
                standing(line, state, reachable),
                card == null ? state == null ? "" : state.zone() : card.facts().zone(),
                line.incarnation(),
                state == null ? "?" : state.instances().size(),
                card == null ? "" : card.facts().http(),
                source == Source.LOG ? line.term() : null,
                lower(source.name())));
    if (line.worker()) {
      node = node.with(new NodeFacts.Worker(true));
    }
    if (state != null) {
      List<String> components =
          state.instances().stream().map(component -> component.value()).sorted().toList();
      node =
          node.with(
              new NodeFacts.Recorded(state.drained(), components, state.capacity().processors()));
    }
    return card == null ? node : node.with(announced(card));
  }

  /** The node with its reputation as a download source, according to the answering node. */
  public static Resource withOpinion(Resource node, Reputation.Opinion opinion) {
    return node.with(
        new NodeFacts.Opinion(
            lower(opinion.standing().name()),
            opinion.standing() == SourceStanding.QUARANTINED ? opinion.quarantinedUntil() : null,
            Math.round(100 * opinion.honesty()) / 100.0,
            opinion.reporters()));
  }

  /**
   * The node with the version of its program, and whether it was removed.
   *
   * @param running the version of a member; another node has that of its last start, if recorded
   */
  public static Resource withVersion(
      Resource node, Optional<String> running, @Nullable NodeState state, boolean removed) {
    Optional<String> version =
        running.or(() -> state == null ? Optional.empty() : VersionGate.versionOf(state.start()));
    return node.with(new NodeFacts.Program(version.orElse(null), removed ? true : null));
  }

  private static String standing(
      FleetReply.NodeLine line, @Nullable NodeState state, boolean reachable) {
    if (line.standing() != FleetState.Standing.PRESENT) {
      return "lost";
    }
    if (!reachable) {
      return "unreachable";
    }
    return state != null && state.drained() ? "drained" : "up";
  }

  private static NodeFacts announced(NodeCard card) {
    CardCapacity capacity = card.facts().capacity();
    return new NodeFacts.Announced(
        capacity.cpuIdlePermille() / (double) CardCapacity.FULL_PERMILLE,
        capacity.memoryFreeBytes(),
        capacity.memoryTotalBytes(),
        capacity.diskFreeBytes(),
        card.facts().dataPort(),
        card.facts().holdings().digest().shortForm(),
        card.facts().releases().size());
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
