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
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SourceWindowTest {
  private static final int CHUNKS = 400;
  private static final SourceId STORE = new SourceId("store");
  private static final Duration ROUND_TRIP = Duration.ofMillis(30);

  private record Asked(int chunk, long atNanos) {}

  private final ContentLayout layout = TestContent.of(7, 1_000, CHUNKS * 1_000).layout();
  private final TransferScheduler scheduler =
      new TransferScheduler(
          layout, ChunkSet.all(CHUNKS), TransferLimits.defaults(), new SplittableRandom(1), 0);
  private final Deque<Asked> asked = new ArrayDeque<>();
  private long now;

  private void on(TransferFact fact) {
    for (TransferEffect effect : scheduler.on(fact, now)) {
      if (effect instanceof TransferEffect.Request request) {
        asked.add(new Asked(request.chunk(), now));
      }
    }
  }

  /** Delivers chunks in order, each that long after its request. */
  private void deliver(int chunks, Duration wait) {
    for (int i = 0; i < chunks; i++) {
      Asked oldest = asked.remove();
      now = Math.max(now, oldest.atNanos() + wait.toNanos());
      on(new TransferFact.Verified(STORE, oldest.chunk()));
    }
  }

  @Test
  void requests_afterAnotherNodeHasJoinedALoneDownload_overlap() {
    on(new TransferFact.Offered(STORE, SourceKind.TRUSTED));
    on(new TransferFact.Tick());
    on(new TransferFact.Ready(STORE, ChunkSet.all(CHUNKS), false));
    deliver(1, ROUND_TRIP);
    deliver(20, Duration.ofNanos(100_000));

    List<NodeId> nodes = List.of(new NodeId("1".repeat(64)), new NodeId("2".repeat(64)));
    on(new TransferFact.Turns(SourceTurns.of(layout.root(), nodes, nodes.getFirst(), CHUNKS)));
    deliver(40, ROUND_TRIP);
    long before = now;
    deliver(80, ROUND_TRIP);

    assertThat(Duration.ofNanos(now - before)).isLessThan(ROUND_TRIP.multipliedBy(20));
  }
}
