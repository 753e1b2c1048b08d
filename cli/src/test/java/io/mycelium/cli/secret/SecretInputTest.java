package io.mycelium.cli.secret;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class SecretInputTest {
  private static String text(byte[] read) {
    return new String(SecretInput.value(read, false), UTF_8);
  }

  @Test
  void line_howeverItWasSaved_isTheSameValue() {
    assertThat(text("pä ss\n".getBytes(UTF_8))).isEqualTo("pä ss");
    assertThat(text("\ufeffpä ss\r\n".getBytes(StandardCharsets.UTF_16LE))).isEqualTo("pä ss");
    assertThat(text("two\nlines\n".getBytes(UTF_8))).isEqualTo("two\nlines\n");
    assertThat(SecretInput.value(new byte[] {-1, '\n'}, true)).containsExactly(-1, '\n');
  }

  @Test
  void value_thatIsEmptyTooLargeOrNotText_isRefused() {
    assertThatThrownBy(() -> text("\n".getBytes(UTF_8))).hasMessageContaining("has 0 bytes");
    assertThatThrownBy(() -> SecretInput.value(new byte[16_385], true))
        .hasMessageContaining("16385 bytes, allowed are 1 to 16384");
    assertThatThrownBy(() -> text(new byte[] {'a', -1})).hasMessageContaining("--raw");
  }
}
