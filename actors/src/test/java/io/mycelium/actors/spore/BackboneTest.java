package io.mycelium.actors.spore;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.node.NodeKind;
import io.mycelium.api.NodeId;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Who witnesses the release log: one rule for those who write cards and those who read them. */
final class BackboneTest {
  private static final long LONG_AGO = 1;

  private final NodeCard worker = card(NodeKind.RHIZOMORPH);
  private final NodeCard silent = card(NodeKind.DEDICATED_SCLEROTIUM);

  @Test
  void sclerotium_thatIsSilent_isTheWitnessUntilItIsNoMember() {
    assertThat(witnesses(members(worker, silent), worker, silent)).containsExactly(silent);
    assertThat(witnesses(members(worker), worker, silent)).containsExactly(worker);
  }

  @Test
  void witness_isAnyMember_whileMoreClaimToBeSclerotiaThanThereAre() {
    NodeCard[] claimed =
        Stream.generate(() -> card(NodeKind.DYNAMIC_SCLEROTIUM)).limit(3).toArray(NodeCard[]::new);
    NodeCard[] four = {claimed[0], claimed[1], claimed[2], silent, worker};

    assertThat(witnesses(members(four), four)).containsExactlyInAnyOrder(four);
    assertThat(witnesses(members(claimed), four)).containsExactlyInAnyOrder(claimed);
  }

  private static Collection<NodeCard> witnesses(Set<NodeId> members, NodeCard... heard) {
    return Backbone.witnesses(members, cards(List.of(heard)));
  }

  private static Map<NodeId, NodeCard> cards(List<NodeCard> heard) {
    return heard.stream().collect(Collectors.toMap(NodeCard::node, Function.identity()));
  }

  private static Set<NodeId> members(NodeCard... cards) {
    return new HashSet<>(Arrays.stream(cards).map(NodeCard::node).toList());
  }

  private static NodeCard card(NodeKind kind) {
    return Cards.vouching(Cards.newNode(), kind, new LogHead(4, Cards.root(4)), LONG_AGO);
  }
}
