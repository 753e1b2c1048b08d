package io.mycelium.actors.agent.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.Cards;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.spore.SporeBoards;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.Copies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SporeCopiesTest {
  private static final Digest HELD = Cards.root(1);
  private static final Digest ELSEWHERE = Cards.root(2);
  private static final Digest WITHDRAWN = Cards.root(3);

  private final SporeBoard board = new SporeBoard();
  private final List<CardSigner> nodes = new ArrayList<>();
  private final Set<NodeId> reachable = new HashSet<>();
  private final Map<NodeId, Set<Digest>> has = new HashMap<>();
  private final List<NodeId> asked = new ArrayList<>();

  @BeforeEach
  void fourHolders() {
    List<NodeCard> cards = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      CardSigner node = Cards.newNode();
      nodes.add(node);
      reachable.add(node.node());
      cards.add(Cards.holder(node, List.of(HELD)));
    }
    SporeBoards.show(board, cards);
  }

  private Set<Digest> bundlesOf(NodeId node) {
    return has.computeIfAbsent(node, none -> new HashSet<>());
  }

  private SporeCopies asSeenBy(CardSigner node) {
    return new SporeCopies(
        node.node(),
        board::current,
        () -> new SporeFleetViews.Reach(reachable, reachable),
        WITHDRAWN::equals,
        other -> {
          asked.add(other);
          return CompletableFuture.completedStage(PeerEndpoint.Inventory.of(bundlesOf(other)));
        });
  }

  @Test
  void holders_areTheOthersThatHaveIt_eachAtAnotherPlace() {
    assertThat(nodes)
        .extracting(node -> asSeenBy(node).of(HELD).orElseThrow())
        .containsExactlyInAnyOrder(
            new Copies.Holders(3, 0),
            new Copies.Holders(3, 1),
            new Copies.Holders(3, 2),
            new Copies.Holders(3, 3));
  }

  @Test
  void holders_thatCanNotBeReached_doNotCount() {
    reachable.remove(nodes.get(3).node());

    assertThat(asSeenBy(nodes.getFirst()).of(HELD).orElseThrow().elsewhere()).isEqualTo(2);
  }

  @Test
  void holders_ofWhatNobodyHas_areNone() {
    assertThat(asSeenBy(nodes.getFirst()).of(ELSEWHERE)).contains(new Copies.Holders(0, 0));
  }

  @Test
  void holders_ofWhatWasWithdrawn_areAlwaysEnough() {
    assertThat(asSeenBy(nodes.getFirst()).of(WITHDRAWN)).contains(Copies.Holders.ENOUGH);
  }

  @Test
  void holders_whenNobodyElseWasHeard_areNotKnown() {
    SporeBoards.show(board, List.of(Cards.holder(nodes.getFirst(), List.of(HELD))));

    assertThat(asSeenBy(nodes.getFirst()).of(HELD)).isEmpty();
  }

  /** Eight nodes with 2,000 bundles each, and each bundle on two of them. */
  private List<SporeCopies> largeNodes() {
    nodes.clear();
    reachable.clear();
    for (int i = 0; i < 8; i++) {
      CardSigner node = Cards.newNode();
      nodes.add(node);
      reachable.add(node.node());
    }
    for (int i = 0; i < 8_000; i++) {
      bundlesOf(nodes.get(i % 8).node()).add(Cards.root(i));
      bundlesOf(nodes.get((i + 1) % 8).node()).add(Cards.root(i));
    }
    SporeBoards.show(
        board, nodes.stream().map(node -> Cards.holder(node, bundlesOf(node.node()))).toList());
    return nodes.stream().map(this::asSeenBy).toList();
  }

  @Test
  void holders_withSoManyBundlesThatTheirCardsSayYesToAll_countOnlyForWhatTheyList() {
    List<SporeCopies> seen = largeNodes();

    assertThat(seen.getFirst().of(Cards.root(8))).contains(new Copies.Holders(0, 0));
    seen.forEach(SporeCopies::ask);
    for (int i = 8; i < 8_000; i++) {
      assertThat(seen.get(i % 8).of(Cards.root(i)).orElseThrow().elsewhere()).isEqualTo(1);
      assertThat(seen.get((i + 1) % 8).of(Cards.root(i)).orElseThrow().elsewhere()).isEqualTo(1);
    }
  }

  @Test
  void holders_areAskedOnlyWhereTheirCardsAreNotEnough_andAgainOnlyAfterAChange() {
    asSeenBy(nodes.getFirst()).ask();
    assertThat(asked).isEmpty();

    SporeCopies first = largeNodes().getFirst();
    first.ask();
    first.ask();
    assertThat(asked).hasSize(7).doesNotContain(nodes.getFirst().node());
  }
}
