package io.mycelium.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class SamplesTest {
  @Test
  void medianRemaining_ofEqualDurations_isHalfOfOne() {
    assertThat(Samples.of(List.of(4.0, 4.0, 4.0)).medianRemaining()).isEqualTo(2);
  }

  @Test
  void medianRemaining_withOneLongStall_showsWhatTheMedianHides() {
    Samples calls = Samples.of(List.of(1.0, 97.0, 1.0, 1.0));

    assertThat(calls.median()).isEqualTo(1);
    assertThat(calls.medianRemaining()).isEqualTo(47);
  }
}
