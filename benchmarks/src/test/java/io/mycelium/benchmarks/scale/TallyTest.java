package io.mycelium.benchmarks.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.scale.Tally.Measure;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TallyTest {
  private static Tally at(double seconds, long beats, long submits, long reads) {
    return Tally.of(
        Map.of("Heartbeat", beats, "Submit", submits),
        new CountedStore.Work(Map.of(), reads, 0),
        seconds);
  }

  @Test
  void beyond_takesOutTheIdleRateForTheSameTime() {
    Tally before = at(100, 1_000, 7, 0);
    Tally after = at(110, 1_100, 507, 5);

    Tally tasks = after.since(before).beyond(at(115, 1_150, 507, 10).since(after));

    assertThat(tasks.total(Measure.MESSAGES)).isEqualTo(500);
    assertThat(tasks.total(Measure.FEED_READS)).isZero();
    assertThat(tasks.largest(Measure.MESSAGES, 100))
        .containsSubsequence("5.00  Submit", "0.00  Heartbeat");
  }
}
