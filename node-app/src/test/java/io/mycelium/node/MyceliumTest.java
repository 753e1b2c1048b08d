package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class MyceliumTest {
  @Test
  void verb_isReadAlone_withTheSettingsOfAll() {
    CommandLine line = Mycelium.commandLineFor("get", "nodes");

    assertThat(line.getSubcommands()).containsOnlyKeys("get");
    assertThat(line.getSubcommands().values())
        .allMatch(CommandLine::isCaseInsensitiveEnumValuesAllowed);
    assertThat(line.isExpandAtFiles()).isFalse();
  }

  @Test
  void helpCompletionAndMisspeltVerbs_knowAllVerbs() {
    for (String word : List.of("--help", "generate-completion", "relaese")) {
      assertThat(Mycelium.commandLineFor(word).getSubcommands()).containsKeys("release", "demo");
    }
    assertThat(Mycelium.commandLineFor().getSubcommands()).containsKeys("release", "demo");
  }
}
