package io.mycelium.distribution.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class TrustedSourceRetriesTest {
  private static final int CHUNKS = 10;
  private static final SourceId STORE = new SourceId("store");
  private static final SourceId NEXT = new SourceId("next");

  private final TransferScheduler scheduler =
      new TransferScheduler(
          TestContent.of(7, 1_000, CHUNKS * 1_000).layout(),
          ChunkSet.all(CHUNKS),
          TransferLimits.defaults(),
          new SplittableRandom(1),
          0);
  private final List<TransferEffect> effects = new ArrayList<>();

  private void at(int second, TransferFact fact) {
    effects.addAll(scheduler.on(fact, Duration.ofSeconds(second).toNanos()));
  }

  private void ready(int second, SourceId id) {
    at(second, new TransferFact.Ready(id, ChunkSet.all(CHUNKS), false));
  }

  @Test
  void source_thatFailsAfterEachChunk_isOpenedAgainUntilAllIsThere() {
    at(0, new TransferFact.Offered(STORE, SourceKind.TRUSTED));
    for (int second = 0; second < CHUNKS; second++) {
      at(second, new TransferFact.Tick());
      ready(second, STORE);
      at(second, new TransferFact.Verified(STORE, scheduler.upcoming(STORE).getFirst()));
      at(second, new TransferFact.Failed(STORE, "connection reset"));
    }

    assertThat(effects).last().isEqualTo(new TransferEffect.Done());
  }

  @Test
  void source_thatIsSilentForTenSeconds_isWaitedFor_butKeepsTheNextOneWaitingForFive() {
    at(0, new TransferFact.Offered(STORE, SourceKind.TRUSTED));
    at(0, new TransferFact.Offered(NEXT, SourceKind.TRUSTED));
    at(0, new TransferFact.Tick());
    at(4, new TransferFact.Tick());
    assertThat(effects).containsExactly(new TransferEffect.Open(STORE));

    at(11, new TransferFact.Tick());
    assertThat(effects)
        .containsExactly(new TransferEffect.Open(STORE), new TransferEffect.Open(NEXT));
  }

  @Test
  void upcoming_isAllInOrderForALoneSource_andOnlyTheRequestsBesideAnother() {
    at(0, new TransferFact.Offered(STORE, SourceKind.TRUSTED));
    at(0, new TransferFact.Offered(NEXT, SourceKind.TRUSTED));
    at(0, new TransferFact.Tick());
    at(6, new TransferFact.Tick());
    ready(6, STORE);
    List<Integer> upcoming = scheduler.upcoming(STORE);
    assertThat(upcoming).hasSize(CHUNKS);
    for (int i = 1; i < CHUNKS; i++) {
      assertThat(upcoming.get(i)).isEqualTo((upcoming.get(i - 1) + 1) % CHUNKS);
    }

    ready(6, NEXT);
    assertThat(scheduler.upcoming(STORE)).containsExactly(upcoming.getFirst());
  }
}
