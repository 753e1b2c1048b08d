package io.mycelium.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.TestKeys;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TextFileTest {
  private static final String TEXT = "name = Zoë\nzone = 北\n";
  private static final String MARK = Character.toString(0xfeff);

  @TempDir private Path temp;

  @ParameterizedTest
  @CsvSource({
    "UTF-8,false",
    "UTF-8,true",
    "UTF-16LE,true",
    "UTF-16BE,true",
    "UTF-16LE,false",
    "UTF-16BE,false",
    "UTF-32LE,true"
  })
  void textAndKeys_savedInAnyWay_readTheSame(Charset charset, boolean mark) throws IOException {
    Path key = temp.resolve("key.pub");
    KeyFiles.writePublic(key, TestKeys.ROOT.publicKeys());
    for (String ending : List.of("\n", "\r\n", "\r")) {
      Path file = temp.resolve("file");
      Files.writeString(file, (mark ? MARK : "") + TEXT.replace("\n", ending), charset);
      assertThat(TextFile.read(file)).isEqualTo(TEXT);

      Files.writeString(
          file, (mark ? MARK : "") + Files.readString(key).strip().replace("\n", ending), charset);
      assertThat(KeyFiles.isKey(file)).isTrue();
      assertThat(KeyFiles.readPublic(file).id()).isEqualTo(TestKeys.ROOT.id());
    }
  }

  @Test
  void read_ofLatin1_namesTheLineAndTheRemedy() throws IOException {
    Path file = Files.writeString(temp.resolve("file"), "a\r\nZoë\n", StandardCharsets.ISO_8859_1);

    assertThatThrownBy(() -> TextFile.read(file))
        .hasMessage("line 2 of %s is not valid UTF-8; save the file as UTF-8", file);
  }

  @Test
  void read_ofAnEndlessFile_stopsAtTheLimit() {
    assertThatThrownBy(() -> TextFile.read(Path.of("/dev/zero")))
        .hasMessageContaining("/dev/zero has more than 16777216 bytes");
  }
}
