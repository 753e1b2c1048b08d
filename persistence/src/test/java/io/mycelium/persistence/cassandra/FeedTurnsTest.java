package io.mycelium.persistence.cassandra;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeedTurnsTest {
  private static final Duration ROUND = Duration.ofMillis(10);

  private final FeedTurns turns = new FeedTurns(new SplittableRandom(1));

  private Duration after(boolean won) {
    return turns.pauseAfter(won, ROUND.toNanos());
  }

  @Test
  void pause_ofAWriterThatIsAlone_isZero() {
    assertThat(after(true)).isZero();
  }

  @Test
  void pause_afterLosses_isPositiveAndShrinks() {
    for (int losses = 1; losses <= 20; losses++) {
      assertThat(after(false)).isPositive().isLessThan(ROUND.dividedBy(losses));
    }
  }

  @Test
  void pause_ofAWinner_outlastsThatOfLosersUntilItIsAloneAgain() {
    Duration ofALoser = after(false);
    assertThat(after(true)).isGreaterThanOrEqualTo(ROUND).isGreaterThan(ofALoser);
    assertThat(Stream.generate(() -> after(true)).limit(7).toList().getLast()).isZero();
  }

  @Test
  void pause_afterARoundThatHung_staysFarBelowTheTimeLimitOfAWrite() {
    long hung = Duration.ofSeconds(4).toNanos();
    assertThat(List.of(turns.pauseAfter(false, hung), turns.pauseAfter(true, hung)))
        .allMatch(pause -> pause.toMillis() <= 300);
  }
}
