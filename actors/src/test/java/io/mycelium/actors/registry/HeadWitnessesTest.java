package io.mycelium.actors.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.registry.HeadWitnesses.Reason;
import io.mycelium.actors.registry.HeadWitnesses.Verdict;
import io.mycelium.actors.registry.HeadWitnesses.Vouch;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.Cards;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.ReleaseLog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the signatures of the witnesses are worth, with some of them late, lying or gone. */
class HeadWitnessesTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final Instant NEVER = Instant.EPOCH;
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir private Path directory;
  private ReleaseLog log;
  private LogHead first;
  private LogHead second;

  @BeforeEach
  void publish() {
    Published published = new Published(directory);
    first = head(published.log());
    published.publish("1.0.0");
    second = head(published.log());
    log = published.log();
  }

  private static LogHead head(ReleaseLog log) {
    return new LogHead(log.head().lastIndex(), log.head().root());
  }

  @Test
  void majority_thatSignedOfLate_vouchesForWhatAllOfItHasSigned() {
    Instant before = NOW.minusSeconds(50);

    assertThat(three(vouch(second, NOW), vouch(second, before)).judge(log, NOW, NEVER))
        .isEqualTo(new Verdict.Vouched(2, before));
    assertThat(three(vouch(second, NOW), vouch(first, before)).judge(log, NOW, NEVER))
        .isEqualTo(new Verdict.Vouched(1, before));
    assertThat(new HeadWitnesses(1, List.of(vouch(second, NOW))).judge(log, NOW, NEVER))
        .isEqualTo(new Verdict.Vouched(2, NOW));
  }

  @Test
  void minority_isNotEnough_whateverItSigns() {
    refuses(three(vouch(second, NOW)), NOW, NEVER, Reason.STALE_WITNESSES, "1 of 3 witnesses");
    refuses(three(), NOW, NEVER, Reason.NO_WITNESSES, "3 witnesses");
  }

  @Test
  void freeze_ofOldButGenuineHeads_isRefusedByName() {
    Instant old = NOW.minus(HeadWitnesses.MAX_AGE).minusMillis(1);

    refuses(
        three(vouch(second, old), vouch(second, old), vouch(second, old)),
        NOW,
        NEVER,
        Reason.STALE_WITNESSES,
        "0 of 3 witnesses have signed the release log within PT3M, 2 must");
  }

  @Test
  void clock_thatIsADayOff_isNamedOnEitherSide() {
    HeadWitnesses witnesses = three(vouch(second, NOW), vouch(second, NOW));

    refuses(witnesses, NOW.minus(DAY), NEVER, Reason.CLOCK_BEHIND, "correct the clock");
    refuses(witnesses, NOW.plus(DAY), NEVER, Reason.STALE_WITNESSES, "this node's clock says");
  }

  @Test
  void clock_thatWasSetBack_revivesNoOldHead() {
    Instant lastYear = NOW.minus(Duration.ofDays(365));
    HeadWitnesses replayed = three(vouch(second, lastYear), vouch(second, lastYear));

    assertThat(replayed.judge(log, lastYear, NEVER)).isInstanceOf(Verdict.Vouched.class);
    refuses(
        replayed,
        lastYear,
        NOW,
        Reason.STALE_WITNESSES,
        "it has already used a signature from " + NOW);
  }

  @Test
  void fork_ofTheLog_isSeenByWhatTheWitnessesSigned() {
    LogHead forked = new LogHead(2, first.treeHead());

    refuses(
        three(vouch(forked, NOW), vouch(forked, NOW), vouch(second, NOW)),
        NOW,
        NEVER,
        Reason.ANOTHER_LOG,
        "a different release log");
    assertThat(
            three(vouch(forked, NOW), vouch(second, NOW), vouch(second, NOW))
                .judge(log, NOW, NEVER))
        .isEqualTo(new Verdict.Vouched(2, NOW));
  }

  @Test
  void witnesses_thatAreAhead_areWaitedFor() {
    LogHead ahead = new LogHead(9, first.treeHead());

    refuses(
        three(vouch(ahead, NOW), vouch(ahead, NOW)),
        NOW,
        NEVER,
        Reason.NOT_WITNESSED_YET,
        "0 of 3");
  }

  @Test
  void witnesses_areThoseOfTheGrant_whetherTheyAreHeardOrNot() {
    Map<NodeId, NodeCard> cards = new HashMap<>();
    CardSigner granted = Cards.newNode();
    CardSigner removed = Cards.newNode();
    CardSigner worker = Cards.newNode();
    NodeId silent = Cards.newNode().node();
    put(cards, granted, NodeKind.RHIZOMORPH);
    put(cards, removed, NodeKind.DEDICATED_SCLEROTIUM);
    put(cards, worker, NodeKind.DEDICATED_SCLEROTIUM);
    WitnessSet set = WitnessSet.NONE.next(List.of(granted.node(), removed.node(), silent));

    HeadWitnesses witnesses =
        HeadWitnesses.among(set, Set.of(granted.node(), worker.node(), silent), cards);
    assertThat(witnesses.vouches())
        .containsExactly(new Vouch(granted.node().value(), second, Instant.ofEpochMilli(7)));
    assertThat(witnesses.needed()).isEqualTo(2);
  }

  @Test
  void witnesses_thatAreTwo_needBothOnlyWhileBothAreMembers() {
    List<NodeId> two = List.of(Cards.newNode().node(), Cards.newNode().node());
    WitnessSet set = WitnessSet.NONE.next(two);

    assertThat(HeadWitnesses.among(set, Set.copyOf(two), Map.of()).needed()).isEqualTo(2);
    assertThat(HeadWitnesses.among(set, Set.of(two.getFirst()), Map.of()).needed()).isEqualTo(1);
  }

  @Test
  void stolenNodes_thatCallThemselvesSclerotia_areNoMajority() {
    Map<NodeId, NodeCard> cards = new HashMap<>();
    put(cards, 3, NodeKind.DEDICATED_SCLEROTIUM, first);
    WitnessSet set = WitnessSet.NONE.next(List.copyOf(cards.keySet()));
    put(cards, 9, NodeKind.DYNAMIC_SCLEROTIUM, second);

    HeadWitnesses witnesses = HeadWitnesses.among(set, cards.keySet(), cards);
    assertThat(witnesses.count()).isEqualTo(3);
    Instant then = Instant.ofEpochMilli(7);
    assertThat(witnesses.judge(log, then, NEVER)).isEqualTo(new Verdict.Vouched(1, then));
  }

  private static void put(Map<NodeId, NodeCard> cards, int count, NodeKind kind, LogHead head) {
    for (int i = 0; i < count; i++) {
      CardSigner node = Cards.newNode();
      cards.put(node.node(), Cards.vouching(node, kind, head, 7));
    }
  }

  private void put(Map<NodeId, NodeCard> cards, CardSigner node, NodeKind kind) {
    cards.put(node.node(), Cards.vouching(node, kind, second, 7));
  }

  private void refuses(
      HeadWitnesses witnesses, Instant now, Instant floor, Reason reason, String text) {
    assertThat(witnesses.judge(log, now, floor))
        .isInstanceOfSatisfying(
            Verdict.Refused.class,
            refused -> {
              assertThat(refused.reason()).isEqualTo(reason);
              assertThat(refused.text()).contains(text);
            });
  }

  private static HeadWitnesses three(Vouch... vouches) {
    return new HeadWitnesses(3, Arrays.asList(vouches));
  }

  private static Vouch vouch(LogHead head, Instant at) {
    return new Vouch(Cards.newNode().node().value(), head, at);
  }
}
