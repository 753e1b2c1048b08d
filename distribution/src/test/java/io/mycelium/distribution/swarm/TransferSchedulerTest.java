package io.mycelium.distribution.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.swarm.SimulatedSwarm.Behaviour;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TransferSchedulerTest {
  private static final int CHUNKS = 40;
  private static final long FAST = 1_000_000;
  private static final SourceId A = new SourceId("peer:a");
  private static final SourceId B = new SourceId("peer:b");
  private static final SourceId C = new SourceId("peer:c");
  private static final SourceId STORE = new SourceId("store");

  private final ContentLayout layout = TestContent.of(7, 1_000, CHUNKS * 1_000).layout();
  private final Map<SourceId, Behaviour> behaviours = new LinkedHashMap<>();

  private static Behaviour peer(long bytesPerSecond) {
    return Behaviour.honest(SourceKind.PEER, CHUNKS, bytesPerSecond);
  }

  private static Behaviour store() {
    return Behaviour.honest(SourceKind.TRUSTED, CHUNKS, FAST);
  }

  private TransferScheduler scheduler() {
    return new TransferScheduler(
        layout, ChunkSet.all(CHUNKS), TransferLimits.defaults(), new SplittableRandom(1), 0);
  }

  private SimulatedSwarm run() {
    SimulatedSwarm swarm = new SimulatedSwarm(layout, behaviours, new SplittableRandom(1));
    swarm.run(Duration.ofMinutes(5));
    return swarm;
  }

  @Test
  void transfer_withThreePeers_asksAllOfThemAndTheFastestMost() {
    behaviours.put(A, peer(20_000));
    behaviours.put(B, peer(200_000));
    behaviours.put(C, peer(50_000));
    behaviours.put(STORE, store());

    SimulatedSwarm swarm = run();

    assertThat(swarm.endings).containsExactly(new TransferEffect.Done());
    assertThat(swarm.requests.keySet()).containsExactlyInAnyOrder(A, B, C);
    assertThat(swarm.requests.get(B)).isGreaterThan(swarm.requests.get(A));
    assertThat(swarm.requests.get(B)).isGreaterThan(swarm.requests.get(C));
  }

  @Test
  void peerThatHasAll_isNotSparedForOneThatIsSlow() {
    BitSet most = new BitSet();
    most.set(1, CHUNKS);
    behaviours.put(A, peer(100_000));
    behaviours.put(B, peer(20_000).having(most));

    assertThat(run().requests.get(A)).isGreaterThan(CHUNKS * 3 / 4);
  }

  @Test
  void peerThatHasAll_isAskedForTheRarestFirst() {
    TransferScheduler scheduler = scheduler();
    BitSet half = new BitSet();
    half.set(0, CHUNKS / 2);
    scheduler.on(new TransferFact.Offered(A, SourceKind.PEER), 0);
    scheduler.on(new TransferFact.Offered(B, SourceKind.PEER), 0);
    scheduler.on(new TransferFact.Tick(), 0);
    scheduler.on(new TransferFact.Ready(B, ChunkSet.of(CHUNKS, half), false), 0);

    Deque<TransferEffect> todo =
        new ArrayDeque<>(scheduler.on(new TransferFact.Ready(A, ChunkSet.all(CHUNKS), false), 0));
    List<Integer> asked = new ArrayList<>();
    while (asked.size() < CHUNKS / 2) {
      if (todo.remove() instanceof TransferEffect.Request(SourceId id, int chunk)) {
        assertThat(id).isEqualTo(A);
        asked.add(chunk);
        todo.addAll(scheduler.on(new TransferFact.Verified(id, chunk), asked.size()));
      }
    }

    assertThat(asked).allSatisfy(chunk -> assertThat(chunk).isGreaterThanOrEqualTo(CHUNKS / 2));
  }

  @Test
  void idlePeerThatGaveLeast_makesRoomForAnotherAfterAWhile() {
    TransferScheduler scheduler = scheduler();
    int places = TransferLimits.defaults().maxNeighbours();
    List<SourceId> peers =
        IntStream.rangeClosed(0, places).mapToObj(i -> new SourceId("peer:" + i)).toList();
    peers.forEach(peer -> scheduler.on(new TransferFact.Offered(peer, SourceKind.PEER), 0));
    scheduler.on(new TransferFact.Tick(), 0);
    BitSet first = new BitSet();
    first.set(0, 3);
    for (SourceId peer : peers.subList(0, places)) {
      scheduler.on(new TransferFact.Ready(peer, ChunkSet.of(CHUNKS, first), false), 0);
    }
    // The first is busy with two chunks, the second has given the third.
    scheduler.on(new TransferFact.Verified(peers.get(1), 2), 0);
    long renewal = TransferLimits.defaults().renewEvery().toNanos();

    assertThat(scheduler.on(new TransferFact.Tick(), renewal - 1)).isEmpty();
    assertThat(scheduler.on(new TransferFact.Tick(), renewal))
        .containsExactly(
            new TransferEffect.Cancel(peers.get(2), ""), new TransferEffect.Open(peers.getLast()));
  }

  @Test
  void trustedSource_whenPeersHaveAll_isNotOpened() {
    behaviours.put(A, peer(FAST));
    behaviours.put(STORE, store());

    assertThat(run().requests).doesNotContainKey(STORE);
  }

  @Test
  void trustedSource_isAskedOnlyForWhatNoPeerHas() {
    BitSet half = new BitSet();
    half.set(0, CHUNKS / 2);
    behaviours.put(A, peer(FAST).having(half));
    behaviours.put(STORE, store());

    SimulatedSwarm swarm = run();

    assertThat(swarm.endings).containsExactly(new TransferEffect.Done());
    assertThat(swarm.requests).containsEntry(A, CHUNKS / 2).containsEntry(STORE, CHUNKS / 2);
  }

  @Test
  void peerThatClaimsAll_andGivesAChunkInTenSeconds_holdsUpNothing() {
    behaviours.put(A, peer(100));
    behaviours.put(STORE, store());

    SimulatedSwarm swarm = new SimulatedSwarm(layout, behaviours, new SplittableRandom(1));
    Duration took = swarm.run(Duration.ofMinutes(5));

    assertThat(swarm.endings).containsExactly(new TransferEffect.Done());
    assertThat(took).isLessThan(TransferLimits.defaults().trustedAfter().multipliedBy(2));
  }

  @Test
  void trustedSource_thatGivesAChunkInTenSeconds_doesNotKeepAnotherFromBeingAsked() {
    behaviours.put(new SourceId("slow"), Behaviour.honest(SourceKind.TRUSTED, CHUNKS, 100));
    behaviours.put(STORE, store());

    SimulatedSwarm swarm = new SimulatedSwarm(layout, behaviours, new SplittableRandom(1));
    Duration took = swarm.run(Duration.ofMinutes(5));

    assertThat(swarm.endings).containsExactly(new TransferEffect.Done());
    assertThat(took).isLessThan(TransferLimits.defaults().trustedAfter().multipliedBy(3));
  }

  @Test
  void trustedSource_thatGivesAChunkInASecondAndAHalf_isTheOnlyOneThatIsOpened() {
    SourceId other = new SourceId("other");
    behaviours.put(STORE, Behaviour.honest(SourceKind.TRUSTED, CHUNKS, 667));
    behaviours.put(other, store());

    assertThat(run().requests).containsOnlyKeys(STORE);
  }

  @Test
  void distantPeers_thatAreSilentAndFoundAgain_leaveAPlaceToTheNextOne() {
    TransferScheduler scheduler = scheduler();
    long silence = TransferLimits.defaults().openTimeout().toNanos() + 1;
    List<TransferEffect> effects = new ArrayList<>();
    for (int search = 0; search < 3; search++) {
      for (SourceId peer : List.of(A, B, C)) {
        scheduler.on(new TransferFact.Offered(peer, SourceKind.DISTANT_PEER), search * silence);
      }
      effects.addAll(scheduler.on(new TransferFact.Tick(), search * silence));
    }

    assertThat(effects)
        .filteredOn(TransferEffect.Open.class::isInstance)
        .containsExactly(
            new TransferEffect.Open(A), new TransferEffect.Open(B), new TransferEffect.Open(C));
  }

  @Test
  void distantPeer_isAskedOnlyForWhatTheZoneDoesNotHave() {
    BitSet half = new BitSet();
    half.set(0, CHUNKS / 2);
    behaviours.put(A, peer(FAST).having(half));
    behaviours.put(B, Behaviour.honest(SourceKind.DISTANT_PEER, CHUNKS, FAST));
    behaviours.put(STORE, store());

    assertThat(run().requests)
        .containsEntry(A, CHUNKS / 2)
        .containsEntry(B, CHUNKS / 2)
        .doesNotContainKey(STORE);
  }

  @Test
  void trustedSource_isAskedForTheChunksOfOthers_onlyAfterTheyHadTime() {
    NodeId self = new NodeId("1".repeat(64));
    List<NodeId> both =
        SourceTurns.bringers(layout.root(), List.of(self, new NodeId("2".repeat(64))));
    TransferScheduler scheduler = scheduler();
    SourceTurns turns = SourceTurns.of(layout.root(), both, self, CHUNKS);
    scheduler.on(new TransferFact.Turns(turns), 0);
    scheduler.on(new TransferFact.Offered(STORE, SourceKind.TRUSTED), 0);
    scheduler.on(new TransferFact.Tick(), 0);

    Set<Integer> asked = new TreeSet<>();
    Deque<TransferEffect> todo =
        new ArrayDeque<>(
            scheduler.on(new TransferFact.Ready(STORE, ChunkSet.all(CHUNKS), false), 0));
    while (!todo.isEmpty()) {
      if (todo.remove() instanceof TransferEffect.Request(SourceId id, int chunk)) {
        asked.add(chunk);
        todo.addAll(scheduler.on(new TransferFact.Verified(id, chunk), 0));
      }
    }
    long patience = TransferLimits.defaults().trustedAfter().toNanos();

    assertThat(asked)
        .hasSizeBetween(1, CHUNKS - 1)
        .allSatisfy(chunk -> assertThat(turns.of(chunk)).isZero());
    // A chunk takes a nanosecond.
    assertThat(scheduler.on(new TransferFact.Tick(), patience + 1)).isEmpty();
    assertThat(scheduler.on(new TransferFact.Tick(), patience + 2)).isNotEmpty();
  }

  @Test
  void nodesThatAreSaidToFetchToo_andBringNothing_delayTheWholeTransferOnce() {
    NodeId self = new NodeId("f".repeat(64));
    List<NodeId> named =
        IntStream.rangeClosed(1, 8)
            .mapToObj(i -> new NodeId(Integer.toString(i).repeat(64)))
            .toList();
    List<NodeId> bringers =
        SourceTurns.bringers(
            layout.root(), Stream.concat(Stream.of(self), named.stream()).toList());
    behaviours.put(STORE, store());

    SimulatedSwarm swarm = new SimulatedSwarm(layout, behaviours, new SplittableRandom(1));
    swarm.feed(new TransferFact.Turns(SourceTurns.of(layout.root(), bringers, self, CHUNKS)));
    Duration took = swarm.run(Duration.ofMinutes(5));

    assertThat(swarm.endings).containsExactly(new TransferEffect.Done());
    assertThat(took).isLessThan(TransferLimits.defaults().trustedAfter().multipliedBy(5));
  }

  @Test
  void trustedSource_thatHangs_doesNotKeepAnIdleOneFromChunksThatOthersDoNotBring() {
    List<NodeId> others =
        IntStream.range(0, SourceTurns.BRINGERS)
            .mapToObj(i -> new NodeId("%02x".formatted(i).repeat(32)))
            .toList();
    behaviours.put(new SourceId("hanging"), Behaviour.honest(SourceKind.TRUSTED, CHUNKS, 1));
    behaviours.put(STORE, store());

    SimulatedSwarm swarm = new SimulatedSwarm(layout, behaviours, new SplittableRandom(1));
    swarm.feed(
        new TransferFact.Turns(
            SourceTurns.of(layout.root(), others, new NodeId("f".repeat(64)), CHUNKS)));
    Duration took = swarm.run(Duration.ofMinutes(5));

    assertThat(swarm.endings).containsExactly(new TransferEffect.Done());
    // The turns of all others, and half of the time that a chunk may take.
    assertThat(took).isLessThan(Duration.ofSeconds(12 + 5 + 1));
  }

  @Test
  void trustedSource_thatWasSlowOnce_isTriedAgainBesideASlowPeer() {
    int chunks = 400;
    behaviours.put(A, Behaviour.honest(SourceKind.PEER, chunks, 550));
    behaviours.put(STORE, Behaviour.honest(SourceKind.TRUSTED, chunks, 20_000));

    SimulatedSwarm swarm =
        new SimulatedSwarm(
            TestContent.of(7, 1_000, chunks * 1_000).layout(), behaviours, new SplittableRandom(1));
    swarm.beginSlowly.put(STORE, Duration.ofSeconds(3));
    Duration took = swarm.run(Duration.ofMinutes(15));

    assertThat(swarm.endings).containsExactly(new TransferEffect.Done());
    assertThat(took).isLessThan(TransferLimits.defaults().trustedKnownFor().multipliedBy(2));
  }

  @Test
  void lyingPeer_isNeverAskedAgainAndOthersDeliver() {
    behaviours.put(A, peer(FAST).lying(1));
    behaviours.put(B, peer(100_000));

    SimulatedSwarm swarm = run();

    assertThat(swarm.endings).containsExactly(new TransferEffect.Done());
    assertThat(swarm.liars).containsExactly(A);
    assertThat(swarm.askedAfterLie).isEmpty();
  }

  @Test
  void stalledPeer_doesNotHoldUpTheEnd() {
    behaviours.put(A, peer(FAST).dyingAfter(3));
    behaviours.put(B, peer(FAST));

    SimulatedSwarm swarm = new SimulatedSwarm(layout, behaviours, new SplittableRandom(1));
    Duration took = swarm.run(Duration.ofMinutes(5));

    assertThat(swarm.endings).containsExactly(new TransferEffect.Done());
    assertThat(took).isLessThan(TransferLimits.defaults().chunkTimeout());
  }

  @Test
  void onlySource_whoseLinkManyShare_hasMoreTimeAtEachTry() {
    Duration each = TransferLimits.defaults().chunkTimeout().multipliedBy(3);
    behaviours.put(STORE, Behaviour.honest(SourceKind.TRUSTED, CHUNKS, 1_000 / each.toSeconds()));

    SimulatedSwarm swarm = new SimulatedSwarm(layout, behaviours, new SplittableRandom(1));
    Duration took = swarm.run(each.multipliedBy(2L * CHUNKS));

    assertThat(swarm.endings).containsExactly(new TransferEffect.Done());
    assertThat(took).isLessThan(each.multipliedBy(CHUNKS + 2));
  }

  @Test
  void source_thatStillSends_isNotLetGo_butOneThatDripsIs() {
    assertThat(endAfterTwoMinutesWithBytesInEachSecond(4 << 10)).isEmpty();
    assertThat(endAfterTwoMinutesWithBytesInEachSecond(1 << 10))
        .contains("did not deliver chunk 0 within PT10.");
  }

  /** Why a trusted source that never completes a chunk was let go first, or nothing. */
  private String endAfterTwoMinutesWithBytesInEachSecond(int bytes) {
    TransferScheduler scheduler = scheduler();
    scheduler.on(new TransferFact.Offered(STORE, SourceKind.TRUSTED), 0);
    scheduler.on(new TransferFact.Tick(), 0);
    scheduler.on(new TransferFact.Ready(STORE, ChunkSet.all(CHUNKS), true), 0);
    for (int second = 1; second <= 120; second++) {
      long now = Duration.ofSeconds(second).toNanos();
      scheduler.on(new TransferFact.Receiving(STORE, (long) second * bytes), now);
      for (TransferEffect effect : scheduler.on(new TransferFact.Tick(), now)) {
        if (effect instanceof TransferEffect.Cancel(SourceId id, String reason)) {
          return reason;
        }
      }
    }
    return "";
  }

  @Test
  void silentPeers_giveWayToTheTrustedSource() {
    behaviours.put(A, peer(FAST).silent());
    behaviours.put(STORE, store());

    SimulatedSwarm swarm = new SimulatedSwarm(layout, behaviours, new SplittableRandom(1));
    Duration took = swarm.run(Duration.ofMinutes(5));

    assertThat(swarm.endings).containsExactly(new TransferEffect.Done());
    assertThat(took).isLessThan(TransferLimits.defaults().openTimeout());
  }

  @Test
  void thousandHostilePeers_thatClaimAll_holdATrustedSourceBackForSecondsOnly() {
    Duration late = TransferLimits.defaults().trustedAfter().minusMillis(100);
    Behaviour liar = peer(FAST).lying(1);
    Behaviour miser = peer(FAST).dyingAfter(0);
    Behaviour slowLiar = peer(1_000 * 1_000 / late.toMillis()).lying(1);
    List<Behaviour> hostile =
        List.of(
            liar,
            slowLiar,
            liar.openingAfter(late),
            miser,
            miser.openingAfter(late),
            liar.silent());

    for (Behaviour each : hostile) {
      assertHeldBackForSeconds(List.of(each));
    }
    assertHeldBackForSeconds(hostile);
  }

  private void assertHeldBackForSeconds(List<Behaviour> hostile) {
    TransferLimits limits = TransferLimits.defaults();
    behaviours.clear();
    for (int i = 0; i < 1_000; i++) {
      behaviours.put(new SourceId("peer:" + i), hostile.get(i % hostile.size()));
    }
    behaviours.put(STORE, store());

    SimulatedSwarm swarm = new SimulatedSwarm(layout, behaviours, new SplittableRandom(1));
    Duration took = swarm.run(Duration.ofMinutes(30));

    assertThat(swarm.endings).as("%s", hostile).containsExactly(new TransferEffect.Done());
    assertThat(swarm.verified).hasSize(CHUNKS);
    assertThat(took).as("%s", hostile).isLessThan(limits.trustedAfter().multipliedBy(3));
    assertThat(swarm.mostPeersAtOnce).isLessThanOrEqualTo(limits.maxNeighbours());
  }

  @Test
  void transfer_whoseOnlyPeerIsFull_waitsUntilItIsFoundAgain_butNotForEver() {
    TransferScheduler scheduler = scheduler();
    TransferFact found = new TransferFact.Offered(A, SourceKind.PEER);
    TransferFact full = new TransferFact.Failed(A, "");
    scheduler.on(found, 0);
    scheduler.on(new TransferFact.Tick(), 0);
    long patience = TransferLimits.defaults().starvedAfter().toNanos();

    assertThat(scheduler.on(full, 0)).containsExactly(new TransferEffect.Cancel(A, ""));
    assertThat(scheduler.on(new TransferFact.Tick(), patience - 1)).isEmpty();
    scheduler.on(found, patience - 1);
    assertThat(scheduler.on(new TransferFact.Tick(), patience - 1))
        .containsExactly(new TransferEffect.Open(A));
    scheduler.on(full, patience);
    assertThat(scheduler.on(new TransferFact.Tick(), 2 * patience))
        .containsExactly(new TransferEffect.Failed(CHUNKS, Map.of(A, "was busy")));
  }

  @Test
  void transfer_whosePeersAreFull_orOfferAndGiveNothing_saysSoAfterAWhile() {
    Map<SourceId, TransferFact> answers =
        Map.of(
            A,
            new TransferFact.Failed(A, ""),
            B,
            new TransferFact.Ready(B, ChunkSet.all(CHUNKS), false));
    TransferScheduler scheduler = scheduler();
    long limit = TransferLimits.defaults().stalledAfter().toNanos();
    long now = 0;
    List<TransferEffect> effects = List.of();
    while (effects.isEmpty() || !(effects.getLast() instanceof TransferEffect.Failed)) {
      assertThat(now).isLessThan(2 * limit);
      for (SourceId peer : answers.keySet()) {
        scheduler.on(new TransferFact.Offered(peer, SourceKind.PEER), now);
      }
      effects = scheduler.on(new TransferFact.Tick(), now);
      for (TransferEffect effect : effects) {
        if (effect instanceof TransferEffect.Open(SourceId peer)) {
          scheduler.on(Objects.requireNonNull(answers.get(peer)), now);
        }
      }
      now += SearchPace.after(Integer.MAX_VALUE).toNanos();
    }

    assertThat(now).isGreaterThan(limit);
    assertThat(((TransferEffect.Failed) effects.getLast()).reasons())
        .containsEntry(A, "was busy")
        .hasEntrySatisfying(B, reason -> assertThat(reason).contains("chunk"));
  }

  @Test
  void transfer_thatGetsAPlaceAtLast_hasTimeToUseIt() {
    TransferScheduler scheduler = scheduler();
    long limit = TransferLimits.defaults().stalledAfter().toNanos();
    scheduler.on(new TransferFact.Offered(A, SourceKind.PEER), 0);
    scheduler.on(new TransferFact.Tick(), limit - 1);

    scheduler.on(new TransferFact.Ready(A, ChunkSet.all(CHUNKS), false), limit - 1);

    assertThat(scheduler.on(new TransferFact.Tick(), limit)).isEmpty();
  }

  @Test
  void transfer_withoutAnySource_failsAtOnce() {
    SimulatedSwarm swarm = run();

    assertThat(swarm.endings).containsExactly(new TransferEffect.Failed(CHUNKS, Map.of()));
  }

  @Test
  void transfer_whenEveryPeerEnds_namesEachReason() {
    behaviours.put(A, peer(FAST).lying(1));
    behaviours.put(B, peer(FAST).silent());

    SimulatedSwarm swarm = run();

    assertThat(swarm.endings)
        .singleElement()
        .isInstanceOfSatisfying(
            TransferEffect.Failed.class,
            failed -> {
              assertThat(failed.reasons().get(A)).contains("do not match the manifest");
              assertThat(failed.reasons().get(B)).contains("did not answer within PT5S");
            });
  }
}
