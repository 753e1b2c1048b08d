package io.mycelium.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

final class GroupedHelpTest {
  private static final Pattern LISTED = Pattern.compile("(?m)^  ([a-z][a-z-]*) {2,}\\S");

  @Test
  void help_listsEachCommandOnce_theEverydayOnesFirst() {
    CommandLine root = RootCommand.commandLine();
    String help = root.getUsageMessage(Ansi.OFF);

    assertThat(listed(help))
        .startsWith("up", "init", "publish", "run")
        .containsExactlyInAnyOrderElementsOf(
            root.getSubcommands().values().stream()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden())
                .map(CommandLine::getCommandName)
                .distinct()
                .toList());
    assertThat(listed(help.substring(help.indexOf(GroupedHelp.DECLARED))))
        .as("a built-in command needs a group")
        .containsExactlyInAnyOrder("pipelines", "vm", "volume");
  }

  @Test
  void examples_areValid_andStandInTheHelpOfTheirCommands() {
    for (String example : GroupedHelp.EXAMPLES) {
      String[] words = example.replace("'", "").split(" ", -1);
      CommandLine root = RootCommand.commandLineFor(words);
      CommandLine.ParseResult parsed = root.parseArgs(words);

      assertThat(parsed.unmatched()).as(example).isEmpty();
      assertThat(parsed.asCommandLineList().get(1).getUsageMessage(Ansi.OFF))
          .contains("Example:", "mycelium " + example.substring(0, Math.min(example.length(), 60)));
    }
  }

  private static List<String> listed(String help) {
    return LISTED.matcher(help).results().map(found -> found.group(1)).toList();
  }
}
