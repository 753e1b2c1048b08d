package io.mycelium.distribution.download;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ReaderPaceTest {
  private final ReaderPace pace = new ReaderPace();

  private boolean measured(long listeningNanos, long verifyingNanos, int readers) {
    for (int i = 1; i < ReaderPace.CHUNKS; i++) {
      assertThat(pace.wantsMore(listeningNanos, verifyingNanos, readers)).isFalse();
    }
    return pace.wantsMore(listeningNanos, verifyingNanos, readers);
  }

  @Test
  void fastSource_getsReaders_untilItIsNearlyAlwaysListenedTo() {
    assertThat(measured(10, 25, 1)).isTrue();
    assertThat(measured(10, 25, 2)).isTrue();
    assertThat(measured(10, 25, 3)).isFalse();
  }

  @Test
  void slowSource_getsNone_untilItHasBecomeFast() {
    assertThat(measured(1_000, 25, 1)).isFalse();
    assertThat(measured(10, 25, 1)).isTrue();
  }
}
