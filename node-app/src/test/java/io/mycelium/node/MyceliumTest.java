package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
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
  void subcommand_isReadAlone_andAMisspeltOneWithAllOthers() {
    assertThat(subcommands("keys", "generate")).containsOnlyKeys("generate");
    assertThat(subcommands("keys", "genreate")).containsKeys("generate", "show", "revoke");
    assertThat(Mycelium.commandLineFor("--version").getSubcommands()).isEmpty();
    assertThat(Mycelium.commandLineFor("vm", "--help").getSubcommands()).containsOnlyKeys("vm");
  }

  private static Map<String, CommandLine> subcommands(String verb, String word) {
    return Mycelium.commandLineFor(verb, word).getCommandSpec().subcommands().values().stream()
        .findFirst()
        .orElseThrow()
        .getSubcommands();
  }

  @Test
  void helpCompletionAndMisspeltVerbs_knowAllVerbs() {
    for (String word : List.of("--help", "generate-completion", "relaese")) {
      assertThat(Mycelium.commandLineFor(word).getSubcommands()).containsKeys("release", "demo");
    }
    assertThat(Mycelium.commandLineFor().getSubcommands()).containsKeys("release", "demo");
  }
}
