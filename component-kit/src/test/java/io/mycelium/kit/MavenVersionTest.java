package io.mycelium.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MavenVersionTest {
  @ParameterizedTest
  @CsvSource({
    "1.0-SNAPSHOT, 1.0.0-SNAPSHOT",
    "1-SNAPSHOT, 1.0.0-SNAPSHOT",
    "7, 7.0.0",
    "1.10, 1.10.0",
    "v2.1, 2.1.0",
    "2024.01.05, 2024.1.5",
    "1.2.3.0, 1.2.3",
    "4.1.100.Final, 4.1.100",
    "2.0-GA, 2.0.0",
    "5.0.0.RC1, 5.0.0-RC1",
    "1.0b2, 1.0.0-b2",
    "1.0-beta_1, 1.0.0-beta-1",
    "1.0-rc.01, 1.0.0-rc.1",
    "1.0-20240105.120000-3, 1.0.0-20240105.120000-3",
    "1.2.3, 1.2.3",
    "1.2.3-final, 1.2.3-final"
  })
  void version_ofMaven_isMapped(String maven, String semantic) {
    assertThat(MavenVersion.parse(maven)).hasToString(semantic);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "latest", "${revision}", "1.2.3.4", "1.2.3.01", "1.0+5", "1.", "12345678901"})
  void version_withoutASemanticForm_isRefusedWithTheRemedy(String maven) {
    assertThatThrownBy(() -> MavenVersion.parse(maven))
        .hasMessageContainingAll("'" + maven + "'", "-Dmycelium.bundle.version=");
  }
}
