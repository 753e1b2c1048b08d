package io.mycelium.cli.fleet;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.journal.StoppedNodes;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.backup.FleetRestore;
import io.mycelium.machine.backup.JournalRestore;
import io.mycelium.machine.backup.SharedRestore;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.journal.JournalMigration;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.persistence.JournalLocation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes a fleet directory of a backup. */
@Command(
    name = "restore",
    description = "Restores a backup into a new fleet directory; start the fleet with 'up'.")
public final class RestoreCommand extends FleetCommand {
  private static final String REPEATED_WORK =
      "; tasks, jobs and runs that were open at the backup run again, and schedules skip their times up to now";
  private static final String RETURNING_WORKERS =
      "; any worker that has left or was removed since the backup can return, so remove it again with 'mycelium node remove'; one that has seen later releases needs 'mycelium journal accept-restore'";

  @Parameters(paramLabel = "FILE", description = "A file written by 'backup' or 'backup-schedule'.")
  private Path file = Path.of("");

  @Option(
      names = "--journal",
      paramLabel = "ADDRESS",
      description =
          "postgresql://USER@HOST/DATABASE or cassandra://HOST/KEYSPACE. An empty one gets the backup's event log; one that has the fleet's log keeps it (default: an embedded journal).")
  private @Nullable String journal;

  @Option(
      names = "--journal-only",
      description =
          "After the database was lost: restores only the event log, and keeps this machine's directory.")
  private boolean journalOnly;

  @Option(
      names = "--check",
      description =
          "Only proves that the backup would restore: checks its files, keys and event log in a temporary folder, and starts nothing.")
  private boolean check;

  @Option(
      names = "--work-dir",
      paramLabel = "DIR",
      description =
          "Where --check makes that folder, which needs room for the journal and the bundles (default: the system's temporary folder).")
  private @Nullable Path work;

  @Option(
      names = "--allow-missing",
      description =
          "Restores a scheduled backup even if files in the folder 'shared' beside it are missing or damaged. With --check, accepts only that it lacks archives or sealed files.")
  private boolean allowMissing;

  @Override
  public Integer call() {
    if (check ? journal != null || journalOnly : work != null) {
      throw usage(
          "--check takes only FILE, --work-dir and --allow-missing, and --work-dir needs --check");
    }
    if (check) {
      Path backup = file.toAbsolutePath().normalize();
      Path folder = work == null ? Path.of(System.getProperty("java.io.tmpdir")) : work;
      BackupCheck.Archives archives =
          allowMissing ? BackupCheck.Archives.OPTIONAL : BackupCheck.Archives.REQUIRED;
      String holds =
          withProgress(
              "check: ",
              status -> BackupCheck.of(backup, folder.toAbsolutePath(), archives, status));
      return done(
          new Resource(backup.toString(), Map.of("holds", holds)),
          "%s would restore %s".formatted(backup, holds));
    }
    String done = withProgress("restore: ", this::restore);
    Resource made = new Resource(fleet.data().toString(), Map.of("holds", done));
    return done(made, "restored " + done);
  }

  private String restore(Consumer<String> status) {
    Path data = fleet.data();
    if (journalOnly) {
      return restoreJournal(data, status) + consequences(data);
    }
    // A malformed address or a missing driver is refused before the long part.
    String shown =
        journal == null ? "" : JournalLocation.quoted(JournalSetup.settings(data, journal));
    String restored =
        FleetRestore.into(
                    file.toAbsolutePath().normalize(),
                    data,
                    allowMissing ? SharedRestore.AVAILABLE : SharedRestore.ALL,
                    status)
                .in(data)
            + BackupCheck.sealedElsewhere(data);
    if (journal == null) {
      return restored + consequences(data);
    }
    JournalLocation location;
    try {
      // The restored settings can name files that no backup holds.
      location = JournalSetup.settings(data, journal);
    } catch (WardenException e) {
      throw new WardenException(
          ("the fleet is restored with an embedded journal, because %s; correct that, and finish"
                  + " with 'mycelium journal migrate --to %s --data %s', or for an address that has the fleet's journal with 'mycelium journal accept-restore --journal %s --data %s'")
              .formatted(e.getMessage(), shown, data, shown, data),
          e);
    }
    try {
      FleetDirectory here = FleetDirectory.open(data).orElseThrow();
      if (JournalSetup.holdsJournalOf(here, location)) {
        JournalRestore.attach(here, location);
        return "%s; it uses the fleet's journal at %s, which is unchanged"
            .formatted(restored, location);
      }
      var _ = JournalMigration.run(data, location, status);
      return "%s, with its journal at %s".formatted(restored, shown) + consequences(data);
    } catch (IOException e) {
      throw notRestored(data, e);
    } catch (WardenException e) {
      discard(data, e);
      throw e;
    }
  }

  /** A fleet on loopback has no workers. */
  private static String consequences(Path data) {
    return REPEATED_WORK + (Machine.of(data).isPresent() ? RETURNING_WORKERS : "");
  }

  private String restoreJournal(Path data, Consumer<String> status) {
    if (journal == null || JournalSetup.current(data).isEmpty()) {
      throw new RefusedException(
          "--journal-only needs --journal ADDRESS, and the directory of a fleet on PostgreSQL or Cassandra in --data; leave it out to restore a whole machine");
    }
    JournalLocation location = JournalSetup.settings(data, journal);
    return StoppedNodes.during(
        data,
        () -> {
          try {
            return JournalRestore.into(
                FleetDirectory.open(data).orElseThrow(),
                file.toAbsolutePath().normalize(),
                location,
                status);
          } catch (IOException e) {
            throw notRestored(data, e);
          }
        });
  }

  private WardenException notRestored(Path data, IOException cause) {
    return new WardenException(
        "%s can't be restored to %s: %s".formatted(file, data, OperatorWords.reason(cause)), cause);
  }

  /** A refused restore leaves nothing, so that it can be repeated; its copy then resumes. */
  private static void discard(Path data, WardenException refusal) {
    try {
      if (JournalSetup.current(data).isEmpty()) {
        FileTree.delete(data);
      }
    } catch (IOException e) {
      refusal.addSuppressed(e);
    }
  }
}
