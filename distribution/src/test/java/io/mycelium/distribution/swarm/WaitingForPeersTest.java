package io.mycelium.distribution.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** For how long a peer keeps a node from its trusted source. */
class WaitingForPeersTest {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int CHUNKS = 1_200;
  private static final ChunkSet ALL = ChunkSet.all(CHUNKS);
  private static final ContentLayout LAYOUT =
      TestContent.of(7, CHUNK_BYTES, CHUNKS * CHUNK_BYTES).layout();
  private static final SourceId PEER = new SourceId("peer:a");
  private static final SourceId STORE = new SourceId("store");
  private static final NodeId SELF = new NodeId("f".repeat(64));
  private static final Duration TICK = Duration.ofMillis(10);

  private final TransferScheduler scheduler =
      new TransferScheduler(LAYOUT, ALL, TransferLimits.defaults(), new SplittableRandom(1), 0);
  private final Deque<Integer> owed = new ArrayDeque<>();
  private final Deque<Integer> askedOfStore = new ArrayDeque<>();
  private ChunkSet claims = ALL;
  private long now;

  @BeforeEach
  void othersHaveTheFirstTurns() {
    List<NodeId> others =
        IntStream.range(0, SourceTurns.BRINGERS)
            .mapToObj(i -> new NodeId("%02x".formatted(i).repeat(32)))
            .toList();
    feed(new TransferFact.Turns(SourceTurns.of(LAYOUT.root(), others, SELF, CHUNKS)));
    feed(new TransferFact.Offered(STORE, SourceKind.TRUSTED));
  }

  @Test
  void peer_thatComesAgainAndAgainWithTheSameClaims_isWaitedForOnce() {
    comeAndGo(15);

    assertThat(askedOfStore).isNotEmpty();
  }

  @Test
  void peer_thatGaveMuchAtOnce_andThenOnlyComesAndGoes_hasSavedUpHalfAMinute() {
    feed(new TransferFact.Offered(PEER, SourceKind.PEER));
    pass(TICK);
    // Worth 69 s.
    for (int chunk = 0; chunk < 1_100; chunk++) {
      feed(new TransferFact.Verified(PEER, owed.remove()));
    }

    comeAndGo(30 + 15);

    assertThat(askedOfStore).isNotEmpty();
  }

  @Test
  void peer_thatGaveEnough_isWaitedForFromWhenItStopped() {
    feed(new TransferFact.Offered(PEER, SourceKind.PEER));
    pass(TICK);
    deliver(40);

    pass(Duration.ofSeconds(11));
    assertThat(askedOfStore).isEmpty();
    pass(Duration.ofSeconds(2));
    assertThat(askedOfStore).isNotEmpty();
  }

  @Test
  void lastChunk_ofADownloadOfAMinute_isLeftToItsPeerForSixSeconds() {
    feed(new TransferFact.Offered(PEER, SourceKind.PEER));
    pass(TICK);
    deliver(CHUNKS - 1);

    pass(Duration.ofSeconds(5));
    assertThat(askedOfStore).isEmpty();
    pass(Duration.ofSeconds(2));
    assertThat(askedOfStore).isNotEmpty();
  }

  @Test
  void peer_thatBringsItsShareDropByDrop_isWaitedForSecondsInAll() {
    List<NodeId> both = List.of(SELF, new NodeId("1".repeat(64)));
    SourceTurns turns = SourceTurns.of(LAYOUT.root(), both, SELF, CHUNKS);
    int[] share = IntStream.range(0, CHUNKS).filter(chunk -> turns.of(chunk) > 0).toArray();
    claims = ChunkSet.of(CHUNKS, new BitSet());
    feed(new TransferFact.Turns(turns));
    feed(new TransferFact.Offered(PEER, SourceKind.PEER));
    pass(TICK);
    while (!askedOfStore.isEmpty()) {
      feed(new TransferFact.Verified(STORE, askedOfStore.remove()));
    }

    BitSet brought = new BitSet();
    for (int drop = 0; drop < 4; drop++) {
      brought.set(share[drop]);
      feed(new TransferFact.Gained(PEER, ChunkSet.of(CHUNKS, brought)));
      pass(TICK);
      feed(new TransferFact.Verified(PEER, share[drop]));
      pass(Duration.ofSeconds(1));
    }

    assertThat(askedOfStore).isNotEmpty();
  }

  @Test
  void peer_thatHasNewsEachSecond_andGivesNothing_isWaitedForOnce() {
    claims = ChunkSet.of(CHUNKS, new BitSet());
    BitSet said = new BitSet();
    for (int chunk = 0; chunk < 15; chunk++) {
      feed(new TransferFact.Offered(PEER, SourceKind.PEER));
      pass(Duration.ofSeconds(1));
      said.set(chunk);
      feed(new TransferFact.Gained(PEER, ChunkSet.of(CHUNKS, said)));
    }

    assertThat(askedOfStore).isNotEmpty();
  }

  @Test
  void peer_thatIsFastForAMomentOfEachSecond_doesNotCoverForOneThatClaimsAll() {
    claims = ChunkSet.of(CHUNKS, new BitSet());
    feed(new TransferFact.Turns(SourceTurns.alone()));
    feed(new TransferFact.Offered(new SourceId("peer:claims-all"), SourceKind.PEER));
    feed(new TransferFact.Offered(PEER, SourceKind.PEER));
    BitSet said = new BitSet();
    for (int chunk = 0; chunk < 8; chunk++) {
      pass(Duration.ofMillis(500));
      said.set(chunk);
      feed(new TransferFact.Gained(PEER, ChunkSet.of(CHUNKS, said)));
      deliver(1);
    }

    assertThat(askedOfStore).isNotEmpty();
  }

  @Test
  void lastChunk_ofADownloadOfHours_isAskedOfTheStoreLongBeforeItStalls() {
    SourceId other = new SourceId("peer:b");
    feed(new TransferFact.Offered(PEER, SourceKind.PEER));
    pass(TICK);
    for (int chunk = 1; chunk < CHUNKS; chunk++) {
      now += Duration.ofSeconds(20).toNanos();
      feed(new TransferFact.Verified(PEER, owed.remove()));
    }

    // Two that leave in turns pass it on between them, so that it is never open.
    for (int turn = 0; turn < 110; turn++) {
      feed(new TransferFact.Offered(turn % 2 == 0 ? other : PEER, SourceKind.PEER));
      pass(Duration.ofSeconds(3));
      feed(new TransferFact.Failed(turn % 2 == 0 ? PEER : other, "connection reset"));
    }

    assertThat(askedOfStore).isNotEmpty();
  }

  private void comeAndGo(int seconds) {
    for (int i = 0; i < seconds; i++) {
      feed(new TransferFact.Offered(PEER, SourceKind.PEER));
      pass(Duration.ofSeconds(1));
      feed(new TransferFact.Failed(PEER, "connection reset"));
    }
  }

  /** A little faster than what is enough. */
  private void deliver(int chunks) {
    for (int i = 0; i < chunks; i++) {
      pass(Duration.ofMillis(50));
      feed(new TransferFact.Verified(PEER, owed.remove()));
    }
  }

  private void pass(Duration time) {
    for (long i = 0; i < time.dividedBy(TICK); i++) {
      now += TICK.toNanos();
      feed(new TransferFact.Tick());
    }
  }

  private void feed(TransferFact fact) {
    for (TransferEffect effect : scheduler.on(fact, now)) {
      switch (effect) {
        case TransferEffect.Open(SourceId id) ->
            feed(new TransferFact.Ready(id, id.equals(PEER) ? claims : ALL, false));
        case TransferEffect.Request(SourceId id, int chunk) when id.equals(PEER) -> owed.add(chunk);
        case TransferEffect.Request(SourceId id, int chunk) when id.equals(STORE) ->
            askedOfStore.add(chunk);
        default -> {}
      }
    }
  }
}
