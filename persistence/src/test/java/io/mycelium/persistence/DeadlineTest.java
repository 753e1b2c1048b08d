package io.mycelium.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class DeadlineTest {
  @Test
  void isOver_onceTheCallerHasCompletedTheResult() {
    Deadline<Long> deadline =
        Deadline.of(
            "reserve", new JournalSettings(Path.of("unused"), Duration.ofHours(1), 1, 1, 1));
    assertThat(deadline.isOver()).isFalse();

    deadline.result().cancel(false);

    assertThat(deadline.isOver()).isTrue();
  }
}
