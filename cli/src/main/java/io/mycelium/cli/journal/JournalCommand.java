package io.mycelium.cli.journal;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The commands that manage the journal's store. */
@Command(
    name = "journal",
    description = "Manages the store of the fleet's event log.",
    mixinStandardHelpOptions = true,
    subcommands = {
      AcceptRestoreCommand.class,
      JournalArchiveCommand.class,
      JournalInitCommand.class,
      JournalMigrateCommand.class,
    })
public final class JournalCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "missing command: " + String.join(", ", spec.subcommands().keySet()));
  }
}
