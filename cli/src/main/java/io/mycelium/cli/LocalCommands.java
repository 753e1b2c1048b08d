package io.mycelium.cli;

import io.mycelium.cli.client.Contexts;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The commands that work on this machine's directory and processes, whatever the context is. */
final class LocalCommands {
  private static final Set<String> NAMES =
      Set.of(
          "up",
          "down",
          "join",
          "backup",
          "restore",
          "node-process",
          "doctor",
          "dev",
          "journal accept-restore",
          "journal init",
          "journal migrate",
          "journal archive",
          "keys nodes",
          "keys renew");

  private LocalCommands() {}

  /** Says so in their help. */
  static void describe(CommandLine line) {
    if (isLocal(line.getCommandSpec())) {
      line.getCommandSpec()
          .usageMessage()
          .footer("%nThis command is local: it works on this machine's fleet directory.");
    }
    line.getSubcommands().values().forEach(LocalCommands::describe);
  }

  /** Runs a command; a local one must not mistake this machine's fleet for the one it was given. */
  static int execute(ParseResult parsed) {
    ParseResult last = parsed;
    while (last.hasSubcommand()) {
      last = last.subcommand();
    }
    CommandSpec command = last.commandSpec();
    OptionSpec context = command.findOption("--context");
    if (context != null && isLocal(command)) {
      if (!Contexts.isLocal(last.matchedOptionValue("--context", Contexts.LOCAL))
          || (last.hasMatchedOption("--url") && !last.hasMatchedOption("--data"))) {
        throw new ParameterException(
            command.commandLine(),
            "'%s' is local: run it on the machine, with --data instead of --context or --url"
                .formatted(command.qualifiedName()));
      }
      var _ = context.setValue(Contexts.LOCAL);
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  private static boolean isLocal(CommandSpec command) {
    String name = command.qualifiedName();
    return NAMES.contains(name.substring(name.indexOf(' ') + 1));
  }
}
