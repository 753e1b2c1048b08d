package io.mycelium.cli.journal;

import io.mycelium.cli.base.CommandGroup;
import picocli.CommandLine.Command;

/** The commands that manage the journal's store. */
@Command(
    name = "journal",
    description = "Manages the store of the fleet's event log.",
    subcommands = {
      AcceptRestoreCommand.class,
      EndHoldCommand.class,
      JournalArchiveCommand.class,
      JournalInitCommand.class,
      JournalMigrateCommand.class,
    })
public final class JournalCommand extends CommandGroup {}
