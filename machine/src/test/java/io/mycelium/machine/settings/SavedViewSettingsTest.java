package io.mycelium.machine.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SavedViewSettingsTest {
  private static SavedViewSettings with(String settings) {
    return SavedViewSettings.from(
        ConfigFactory.parseString(settings)
            .atPath("mycelium.views")
            .withFallback(ConfigFactory.defaultReference()));
  }

  @Test
  void from_readsTheDefaultsAndEachKey() {
    assertThat(with("")).isEqualTo(new SavedViewSettings(Duration.ofSeconds(30), 10_000));
    assertThat(with("save-every = 1s, save-after-events = 100"))
        .isEqualTo(new SavedViewSettings(Duration.ofSeconds(1), 100));
  }

  @Test
  void from_outOfRange_namesTheKeyAndTheLimit() {
    assertThatThrownBy(() -> with("save-every = 0s")).hasMessageContainingAll("save-every", "1s");
    assertThatThrownBy(() -> with("save-after-events = 99"))
        .hasMessageContainingAll("save-after-events is 99", "100");
    assertThatThrownBy(() -> with("save-after-events = 1000001")).hasMessageContaining("1000000");
  }
}
