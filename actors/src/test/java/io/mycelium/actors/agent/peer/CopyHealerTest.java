package io.mycelium.actors.agent.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.PreheatReply;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.spore.CardCodec;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.CardVersion;
import io.mycelium.actors.spore.Cards;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.lifecycle.Bundle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CopyHealerTest {
  private static final Duration AFTER = Duration.ofSeconds(30);
  private static final ReleaseFacts OLD = release("1.0.0", 1);
  private static final ReleaseFacts NEW = release("2.0.0", 2);

  private final Map<NodeId, NodeCard> cards = new HashMap<>();
  private final Map<NodeId, Set<Digest>> disks = new HashMap<>();
  private final Set<NodeId> notEntitled = new HashSet<>();
  private final List<Map.Entry<NodeId, ReleaseFacts>> orders = new ArrayList<>();
  private String host = "10.0.0.1";
  private final NodeId self = node("north", NEW);
  private List<CopyHealer.Held> held = List.of(new CopyHealer.Held(NEW, false));
  private Bundle.Phase answer = Bundle.Phase.DOWNLOADING;
  private long nanos;
  private CopyHealer healer = healer(false);

  private CopyHealer healer(boolean acrossMachines) {
    return new CopyHealer(ports(), 2, AFTER, acrossMachines, cards.keySet());
  }

  private CopyHealer.Ports ports() {
    return new CopyHealer.Ports(
        self,
        () -> held,
        () -> List.copyOf(cards.values()),
        node ->
            CompletableFuture.completedStage(
                PeerEndpoint.Inventory.of(disks.getOrDefault(node, Set.of()))),
        (_, node) -> Optional.of("restricted").filter(_ -> notEntitled.contains(node)),
        (node, release) -> {
          orders.add(Map.entry(node, release));
          return CompletableFuture.completedStage(new PreheatReply.Accepted(answer));
        },
        () -> nanos);
  }

  private static ReleaseFacts release(String version, int root) {
    return new ReleaseFacts(
        new ComponentId("agent"), Version.parse(version), Cards.root(root), 1_000, 1);
  }

  private NodeId node(String zone, ReleaseFacts... releases) {
    Set<Digest> roots = Stream.of(releases).map(ReleaseFacts::root).collect(Collectors.toSet());
    CardFacts usual = Cards.facts(roots);
    CardFacts facts =
        new CardFacts(
            usual.fleet(),
            usual.kind(),
            zone,
            host,
            usual.dataPort(),
            usual.http(),
            usual.capacity(),
            usual.holdings(),
            false,
            usual.releases());
    NodeCard card = CardCodec.sign(Cards.newNode(), new CardVersion(1, 1, 1), facts);
    cards.put(card.node(), card);
    disks.put(card.node(), roots);
    return card.node();
  }

  /** The nodes that get an order in a round after this time. */
  private List<NodeId> round(Duration later) {
    nanos += later.toNanos();
    orders.clear();
    healer.round();
    return orders.stream().map(Map.Entry::getKey).toList();
  }

  /** Starts with a healer that knows all nodes. */
  private List<NodeId> roundAfterTheDelay() {
    healer = healer(false);
    assertThat(round(Duration.ZERO)).isEmpty();
    return round(AFTER);
  }

  @Test
  void lostHolder_isReplacedInAnotherZoneAfterTheDelay() {
    NodeId lost = node("south", NEW);
    NodeId west = node("west");
    var _ = List.of(node("north"), node("north"), node("north"));
    assertThat(roundAfterTheDelay()).isEmpty();

    cards.remove(lost);
    assertThat(roundAfterTheDelay()).containsExactly(west);

    disks.put(west, Set.of(NEW.root()));
    assertThat(round(Duration.ZERO)).isEmpty();
  }

  @Test
  void enoughCopiesInOneZone_getOneMoreOnlyWhenThereIsAnotherZone() {
    var _ = List.of(node("north", NEW), node("north"));
    assertThat(roundAfterTheDelay()).isEmpty();

    NodeId south = node("south");
    assertThat(roundAfterTheDelay()).containsExactly(south);
  }

  @Test
  void card_whoseFilterIsWrong_doesNotCountAsACopy() {
    NodeId claiming = node("south", NEW);
    disks.put(claiming, Set.of());

    assertThat(roundAfterTheDelay()).containsExactly(claiming);
  }

  @Test
  void node_thatIsNotEntitledOrCannotFetch_isPassedOver() {
    notEntitled.add(node("west"));
    NodeId failing = node("south");
    NodeId last = node("north");
    answer = Bundle.Phase.DISCOVERING;
    healer = healer(false);
    assertThat(round(Duration.ZERO)).isEmpty();

    for (int i = 0; i < CopyHealer.MAX_ORDERS; i++) {
      assertThat(round(AFTER)).containsExactly(failing);
    }
    assertThat(round(Duration.ZERO)).containsExactly(last);
    assertThat(round(CopyHealer.PASS_OVER)).containsExactly(failing);
  }

  @Test
  void olderVersion_isCopiedOnlyWhileItIsLoaded() {
    var _ = node("north", NEW);
    held = List.of(new CopyHealer.Held(OLD, false), new CopyHealer.Held(NEW, false));
    assertThat(roundAfterTheDelay()).isEmpty();

    held = List.of(new CopyHealer.Held(OLD, true), new CopyHealer.Held(NEW, false));
    assertThat(roundAfterTheDelay()).hasSize(1);
    assertThat(orders.getFirst().getValue()).isEqualTo(OLD);
  }

  @Test
  void machine_thatJoinsLater_getsEveryVersionAtOnce_whateverTheFirstMachineHas() {
    held = List.of(new CopyHealer.Held(OLD, false), new CopyHealer.Held(NEW, false));
    var _ = node("north", OLD, NEW);
    healer = healer(true);
    assertThat(round(Duration.ZERO)).isEmpty();

    host = "10.0.0.2";
    NodeId joined = node("north");

    assertThat(round(Duration.ZERO)).containsExactly(joined, joined);
    assertThat(round(Duration.ZERO)).as("until it has them").containsExactly(joined, joined);
  }

  @Test
  void copiesThatEvictionKeeps_neverNeedHealing() {
    List<CopyPlacement.Place> places =
        IntStream.range(0, 6)
            .mapToObj(i -> new CopyPlacement.Place(new NodeId("%064x".formatted(i)), "z" + i / 5))
            .toList();

    for (int root = 0; root < 20; root++) {
      List<NodeId> kept = CopyPlacement.keepers(Cards.root(root), places).subList(0, 2);
      Map<Boolean, List<CopyPlacement.Place>> parts =
          places.stream().collect(Collectors.partitioningBy(place -> kept.contains(place.node())));

      assertThat(
              CopyPlacement.missing(
                  Cards.root(root),
                  parts.getOrDefault(true, List.of()),
                  parts.getOrDefault(false, List.of()),
                  2))
          .isEmpty();
    }
  }

  @Test
  void handover_triesEachNode_untilOneHasTheLastCopy() {
    cards.remove(self);
    held = List.of(new CopyHealer.Held(OLD, false), new CopyHealer.Held(NEW, false));
    NodeId first = node("north", OLD);
    NodeId second = node("north");
    answer = Bundle.Phase.DISCOVERING;
    BundleHandover handover = new BundleHandover(ports());

    for (int i = 0; i <= CopyHealer.MAX_ORDERS; i++) {
      assertThat(handover.round(last -> assertThat(last).containsExactly(NEW))).isTrue();
    }
    assertThat(orders).containsOnly(Map.entry(first, NEW), Map.entry(second, NEW));

    disks.put(second, Set.of(NEW.root()));
    assertThat(handover.round(last -> assertThat(last).isEmpty())).isFalse();
  }

  @Test
  void handover_withoutANodeThatMayTakeIt_namesTheReleaseAndEnds() {
    cards.remove(self);
    notEntitled.add(node("north"));
    List<ReleaseFacts> last = new ArrayList<>();

    assertThat(new BundleHandover(ports()).round(last::addAll)).isFalse();
    assertThat(last).containsExactly(NEW);
    assertThat(orders).isEmpty();
  }
}
