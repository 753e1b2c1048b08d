package io.mycelium.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
  @Test
  void after_moreFailures_doublesUpToTheLimit() {
    Backoff backoff = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(5));

    assertThat(LongStream.of(0, 1, 2, 3, 4, Long.MAX_VALUE).map(n -> backoff.after(n).toSeconds()))
        .containsExactly(1L, 1L, 2L, 4L, 5L, 5L);
  }
}
