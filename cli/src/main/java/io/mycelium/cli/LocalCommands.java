package io.mycelium.cli;

import io.mycelium.cli.client.Contexts;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.DirectoryOwner;
import java.nio.file.Path;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The commands that work on this machine's directory and processes, whatever the context is. */
final class LocalCommands {
  /** The commands that only read the directory, write through its warden, or check the user. */
  private static final Set<String> FOR_ANY_USER =
      Set.of(
          "down",
          "restart",
          "backup",
          "backup-schedule show",
          "node-process",
          "doctor",
          "keys nodes",
          "autostart enable",
          "autostart disable");

  /** The commands that write into the directory, and so must run as its owner. */
  private static final Set<String> FOR_THE_OWNER =
      Set.of(
          "up",
          "join",
          "leave",
          "restore",
          "backup-schedule set",
          "backup-schedule run",
          "backup-schedule remove",
          "dev",
          "journal accept-restore",
          "journal end-hold",
          "journal init",
          "journal migrate",
          "journal archive",
          "keys renew");

  private LocalCommands() {}

  /** Notes in the help of each local command that it acts on this machine. */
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
    // The check of a backup uses no fleet directory.
    if (FOR_THE_OWNER.contains(name(command))
        && !last.isUsageHelpRequested()
        && !last.hasMatchedOption("--check")) {
      requireOwner(command);
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  private static void requireOwner(CommandSpec command) {
    OptionSpec option = command.findOption("--data");
    Path given = option == null ? null : option.getValue();
    try {
      DirectoryOwner.require(
          given == null ? new FleetOptions().data() : given.toAbsolutePath().normalize());
    } catch (WardenException e) {
      throw new ExecutionException(command.commandLine(), "the directory is another user's", e);
    }
  }

  private static boolean isLocal(CommandSpec command) {
    return FOR_ANY_USER.contains(name(command)) || FOR_THE_OWNER.contains(name(command));
  }

  private static String name(CommandSpec command) {
    String name = command.qualifiedName();
    return name.substring(name.indexOf(' ') + 1);
  }
}
