package io.mycelium.machine.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SettingsFileTest {
  @TempDir private Path temp;

  @Test
  void parse_ofUtf16WithCarriageReturns_readsValuesAndIncludes() throws IOException {
    Files.writeString(temp.resolve("more.conf"), "b = 2");
    Path file = temp.resolve("mycelium.conf");
    Files.writeString(file, "# comment\ra = Zoë\rinclude \"more\"\r", StandardCharsets.UTF_16);

    Config config = SettingsFile.parse(file);

    assertThat(config.root().unwrapped()).isEqualTo(Map.of("a", "Zoë", "b", 2));
    assertThat(config.getValue("a").origin().description()).isEqualTo(file + ": 2");
  }

  @Test
  void parse_ofAFileNestedTooDeeply_namesIt() throws IOException {
    Path file =
        Files.writeString(temp.resolve("mycelium.conf"), "a:{".repeat(20_000) + "}".repeat(20_000));

    assertThatThrownBy(() -> SettingsFile.parse(file))
        .hasMessageStartingWith(file + " is nested too deeply");
  }

  @Test
  void parse_ofLatin1_refusesAValueButNotAComment() throws IOException {
    Path file = temp.resolve("mycelium.conf");
    Files.writeString(file, "# Zoë\na = 1\n", StandardCharsets.ISO_8859_1);
    assertThat(SettingsFile.parse(file).getInt("a")).isEqualTo(1);

    Files.writeString(file, "\na = Zoë\n", StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> SettingsFile.parse(file)).hasMessageContainingAll("line 2", "UTF-8");
  }
}
