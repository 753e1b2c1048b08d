package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProgramSettingsTest {
  private static ProgramSettings with(Duration maxPause) {
    long bytes = 1L << 30;
    return new ProgramSettings(
        1,
        bytes,
        bytes,
        bytes,
        Duration.ZERO,
        ProgramSettings.Mode.OFF,
        "/bin",
        List.of(),
        List.of(),
        maxPause);
  }

  @ParameterizedTest
  @CsvSource({"PT0S, -PT1S", "P30D, P30DT1S"})
  void maxPause_beyondABound_isRefused(Duration bound, Duration beyond) {
    assertThat(with(bound).maxPause()).isEqualTo(bound);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> with(beyond))
        .withMessageContainingAll("max-pause", "0 to 30 days");
  }
}
