package io.mycelium.node.agent;

import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.api.Members;
import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.node.wiring.NodeContext;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.cluster.Member;

/** The fleet's nodes as components see them, from the cards that gossip has delivered. */
record SporeMembers(NodeContext context, Reputation opinions) implements Members {

  @Override
  public Member self() {
    NodeId self = context.node();
    return all().stream()
        .filter(member -> member.node().equals(self))
        .findFirst()
        .orElseGet(() -> new Member(self, Kind.RHIZOMORPH, "", true, reputation(self)));
  }

  @Override
  public List<Member> all() {
    SporeFleetViews.Reach now = context.reach().get();
    return context.spores().current().cards().values().stream()
        .filter(card -> now.members().contains(card.node()))
        .sorted(Comparator.comparing(NodeCard::node))
        .map(card -> member(card, now.reachable().contains(card.node())))
        .toList();
  }

  private Member member(NodeCard card, boolean reachable) {
    return new Member(
        card.node(),
        kind(card.facts().kind()),
        card.facts().zone(),
        reachable,
        reputation(card.node()));
  }

  private double reputation(NodeId node) {
    return opinions.of(node).honesty();
  }

  private static Kind kind(NodeKind kind) {
    return switch (kind) {
      case HYPHA -> Kind.HYPHA;
      case RHIZOMORPH -> Kind.RHIZOMORPH;
      case DYNAMIC_SCLEROTIUM -> Kind.DYNAMIC_SCLEROTIUM;
      case DEDICATED_SCLEROTIUM -> Kind.DEDICATED_SCLEROTIUM;
    };
  }

  @Override
  public Registration onChange(Consumer<List<Member>> listener) {
    SporeBoard.Listening listening = context.spores().listen(() -> listener.accept(all()));
    return listening::close;
  }
}
