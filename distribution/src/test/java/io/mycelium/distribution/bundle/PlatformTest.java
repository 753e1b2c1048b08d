package io.mycelium.distribution.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlatformTest {
  @ParameterizedTest
  @CsvSource({
    "any, any",
    "linux-amd64, linux-x86_64",
    "linux_x86-64, linux-x86_64",
    "Linux/arm64, linux-aarch64",
    "darwin-arm64, macosx-aarch64",
    "osx-aarch_64, macosx-aarch64",
    "macosx-x86_64, macosx-x86_64"
  })
  void spelling_thatIsUsual_isTheNameOfTheNodes(String written, String name) {
    assertThat(Platform.require(written)).isEqualTo(name);
  }

  @Test
  void declaration_withAPlatformThatNoNodeHas_isRefused() {
    String json = new String(DeclarationJson.write(TestBundles.example()), UTF_8);
    byte[] misspelt =
        json.replaceFirst("(\"platform\"\\s*:\\s*)\"[^\"]*\"", "$1\"linx-amd64\"").getBytes(UTF_8);

    assertThatThrownBy(() -> DeclarationJson.read(misspelt))
        .hasMessageContainingAll("no node has the platform 'linx-amd64'", "linux-x86_64");
  }
}
