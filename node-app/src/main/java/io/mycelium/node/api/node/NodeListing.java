package io.mycelium.node.api.node;

import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.NodeId;
import io.mycelium.audit.views.NodeFactsView;
import io.mycelium.distribution.release.RevokedNode;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.Listing;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.lifecycle.InstanceId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Shows the nodes, from the supervisor, their entities and their cards. */
public record NodeListing(
    NodeContext context, Reputation opinions, EntityClient asking, ClusterReach reach)
    implements Listing {
  @Override
  public List<Resource> list() {
    return nodes().stream()
        .map(node -> CapabilityView.marked(node, context.spores().capabilities()))
        .toList();
  }

  @Override
  public Optional<Resource> describe(String name) {
    return Listing.super
        .describe(name)
        .map(node -> CapabilityView.with(node, context.spores().capabilities()));
  }

  private List<FleetReply.NodeLine> lines() {
    FleetReply reply =
        asking.untilAnswered(
            FleetSupervisor.KEY,
            FleetSupervisor.ID,
            (ActorRef<FleetReply> replyTo) -> new FleetCommand.Describe(replyTo));
    if (reply instanceof FleetReply.Description(long term, List<FleetReply.NodeLine> nodes)) {
      return nodes;
    }
    throw new IllegalStateException("the supervisor described the fleet with " + reply);
  }

  private Map<NodeId, NodeState> states(List<FleetReply.NodeLine> lines) {
    List<CompletableFuture<NodeDescription>> questions =
        lines.stream()
            .map(
                line ->
                    asking.once(
                        NodeActor.KEY,
                        line.node().value(),
                        (ActorRef<NodeDescription> replyTo) -> new NodeCommand.Describe(replyTo)))
            .toList();
    Map<NodeId, NodeState> states = new HashMap<>();
    EntityClient.answered(questions).forEach(answer -> states.put(answer.node(), answer.state()));
    return states;
  }

  private List<Resource> nodes() {
    try {
      return nodes(lines(), NodeFactsView.Source.LOG);
    } catch (UnavailableException e) {
      // Fall back to gossip: operators need the list most when the supervisor is unavailable.
      return nodes(heard(), NodeFactsView.Source.GOSSIP);
    }
  }

  private List<Resource> nodes(List<FleetReply.NodeLine> lines, NodeFactsView.Source source) {
    Map<NodeId, NodeState> states = states(lines);
    SporeFleetViews.Reach members = reach.get();
    Map<NodeId, NodeCard> cards = new HashMap<>(context.spores().current().cards());
    context.workers().current().forEach((node, worker) -> cards.put(node, worker.card()));
    List<NodeId> removed =
        context.registry().verified().revokedNodes().stream().map(RevokedNode::node).toList();
    return lines.stream()
        .map(
            line ->
                NodeFactsView.withOpinion(
                    NodeFactsView.of(
                        line,
                        states.get(line.node()),
                        cards.get(line.node()),
                        members.reachable().contains(line.node())
                            || context.workers().connected(line.node()).isPresent(),
                        source),
                    opinions.of(line.node())))
        .map(
            node -> {
              NodeId id = new NodeId(node.name());
              Optional<String> running =
                  reach
                      .version(id)
                      .or(() -> context.workers().connected(id).map(WorkerBoard.Worker::version));
              boolean isUnknown =
                  running.isEmpty()
                      && !states.containsKey(id)
                      && source == NodeFactsView.Source.LOG;
              return NodeFactsView.withVersion(
                  node, running, isUnknown ? stored(id) : states.get(id), removed.contains(id));
            })
        .toList();
  }

  /** The entity of a node that has just died is silent, but the version gate needs its version. */
  private @Nullable NodeState stored(NodeId node) {
    try {
      return asking.names(NodeActor.KEY).replay(node.value(), NodeActor.EVENTS, NodeState.EMPTY);
    } catch (UnavailableException journalIsDown) {
      return null;
    }
  }

  private List<FleetReply.NodeLine> heard() {
    return context.spores().current().cards().values().stream()
        .sorted(Comparator.comparing(NodeCard::node))
        .map(
            card ->
                new FleetReply.NodeLine(
                    card.node(),
                    card.incarnation(),
                    card.facts().kind(),
                    0,
                    FleetState.Standing.PRESENT))
        .toList();
  }

  /** The instances that the nodes list, by component and then by node. */
  public List<InstanceId> instanceIds() {
    List<InstanceId> ids = new ArrayList<>();
    states(lines())
        .forEach(
            (node, state) ->
                state.instances().forEach(component -> ids.add(new InstanceId(node, component))));
    ids.sort(
        (left, right) -> {
          int order = left.component().compareTo(right.component());
          return order != 0 ? order : left.node().compareTo(right.node());
        });
    return ids;
  }
}
