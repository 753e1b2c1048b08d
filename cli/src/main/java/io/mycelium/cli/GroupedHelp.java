package io.mycelium.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The list of commands in {@code mycelium --help}: by purpose, with the everyday ones first. */
final class GroupedHelp {
  /** The everyday commands, each as an example whose first word is its name. */
  static final List<String> EXAMPLES =
      List.of(
          "up --nodes 1 --detach",
          "init hello",
          "publish hello",
          "run hello main --each 'books/*.txt' --output-dir results",
          "job retry books --wait",
          "schedule add nightly --cron @daily --component hello --operation main",
          "service add web --component site --operation serve --port 8080",
          "task logs my-task --follow",
          "status --strict",
          "get problems",
          "describe service web",
          "dashboard --no-open",
          "restart",
          "down");

  /** The title of the commands that no group names. */
  static final String DECLARED = "Commands of components";

  private static final String EVERYDAY = "Everyday commands";
  private static final int NAME_WIDTH = 23;

  private record Group(String title, List<String> names) {
    Group(String title, String names) {
      this(title, List.of(names.split(" ", -1)));
    }
  }

  private static final List<Group> GROUPS =
      List.of(
          new Group(EVERYDAY, EXAMPLES.stream().map(GroupedHelp::name).toList()),
          new Group("Commands and workflow engines", "exec engine"),
          new Group("Configure work", "resident secret config apply diff export"),
          new Group("Watch and audit", "logs wait events notify doctor cache memory audit"),
          new Group("Machines", "join-token join leave autostart node node-process"),
          new Group("Backups and the event log", "backup backup-schedule restore journal"),
          new Group("Access", "login logout context token policy certificate"),
          new Group("Releases and Java components", "release rollout bundle keys dev"),
          new Group("Other commands", "demo bench generate-completion"));

  private GroupedHelp() {}

  /** Groups the program's help, and puts the examples into the help of their commands. */
  static void describe(CommandLine root) {
    UsageMessageSpec usage = root.getCommandSpec().usageMessage();
    usage.commandListHeading("");
    usage.sectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, GroupedHelp::list);
    for (String example : EXAMPLES) {
      CommandLine command = root.getSubcommands().get(name(example));
      if (command != null) {
        command
            .getCommandSpec()
            .usageMessage()
            .footerHeading("%nExample:%n  mycelium " + example + "%n");
      }
    }
  }

  private static String list(Help help) {
    Map<String, Help> commands = new LinkedHashMap<>();
    help.subcommands().values().forEach(each -> commands.put(each.commandSpec().name(), each));
    List<String> others = new ArrayList<>(commands.keySet());
    StringBuilder text = new StringBuilder();
    for (Group group : GROUPS) {
      others.removeAll(group.names());
      text.append(section(group, commands, help));
    }
    return text.append(section(new Group(DECLARED, others), commands, help)).toString();
  }

  private static String section(Group group, Map<String, Help> commands, Help help) {
    int width = help.commandSpec().usageMessage().width();
    StringBuilder text = new StringBuilder();
    for (String name : group.names()) {
      Help command = commands.get(name);
      if (command != null) {
        TextTable row =
            TextTable.forColumns(
                help.colorScheme(),
                new Column(NAME_WIDTH, 2, Column.Overflow.SPAN),
                new Column(width - NAME_WIDTH, 0, Column.Overflow.WRAP));
        row.indentWrappedLines = 0;
        row.addRowValues(help.colorScheme().commandText(name), help.ansi().text(summary(command)));
        text.append(row);
        EXAMPLES.stream()
            .filter(example -> name(example).equals(name))
            .forEach(example -> text.append("      mycelium %s%n".formatted(example)));
      }
    }
    return text.isEmpty() ? "" : "%n%s:%n%s".formatted(group.title(), text);
  }

  /** The first sentence of a command's description. */
  private static String summary(Help command) {
    String description = String.join(" ", command.commandSpec().usageMessage().description());
    return description.split("(?<=\\.)\\s", 2)[0];
  }

  private static String name(String example) {
    return example.split(" ", 2)[0];
  }
}
