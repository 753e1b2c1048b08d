package io.mycelium.cli.task;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InputFileTest {
  @TempDir private Path temp;

  @Test
  void read_convertsText_andLeavesOtherBytes() throws IOException {
    Path text =
        Files.writeString(temp.resolve("text"), "{\"a\":\"ë\"}\r\n", StandardCharsets.UTF_16);
    byte[] bytes = {'{', 0, (byte) 0xeb, '\r'};
    Path binary = Files.write(temp.resolve("binary"), bytes);
    Path latin = Files.writeString(temp.resolve("a.json"), "\"ë\"", StandardCharsets.ISO_8859_1);

    assertThat(InputFile.read(text, false)).asString(UTF_8).isEqualTo("{\"a\":\"ë\"}\r\n");
    assertThat(InputFile.read(text, true)).isEqualTo(Files.readAllBytes(text));
    assertThat(InputFile.read(binary, false)).isEqualTo(bytes);
    for (byte[] marked : new byte[][] {{-1, -2, 1, 0, 2, 0}, {-2, -1, 7}}) {
      assertThat(InputFile.read(Files.write(binary, marked), false)).isEqualTo(marked);
    }
    assertThatThrownBy(() -> InputFile.read(latin, false))
        .hasMessageContainingAll("UTF-8", "--raw");
  }
}
