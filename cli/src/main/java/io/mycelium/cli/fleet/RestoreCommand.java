package io.mycelium.cli.fleet;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.DirectoryAccess;
import io.mycelium.cli.journal.StoppedNodes;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.backup.FleetRestore;
import io.mycelium.machine.backup.JournalRestore;
import io.mycelium.machine.backup.NewestBackup;
import io.mycelium.machine.backup.RestoreTarget;
import io.mycelium.machine.backup.SharedRestore;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.JournalLoss;
import io.mycelium.machine.journal.JournalMigration;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.journal.RestoreHold;
import io.mycelium.persistence.JournalLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
  private static final String UNDONE_REVOCATIONS =
      "; revocations and erasures since the backup are undone, so repeat them, and also each 'secret set' and 'secret remove'";
  private static final String NEW_CHECKPOINTS =
      "; this machine's earlier checkpoints are not restored, so 'audit verify' shows a change before now only by the checkpoints of other members, an earlier export or a witness";
  private static final String OLDER_JOURNAL =
      "; that journal lacks events which the backup has, so to keep those, restore into an empty schema or keyspace instead, or else repeat the lost revocations";
  private static final String ONE_COPY =
      "; never run it beside the original, since it runs the same tasks and services";
  private static final String RETURNING_WORKERS =
      "; any worker that has left or was removed since the backup can return, so remove it again with 'mycelium node remove'; one that has seen later releases needs 'mycelium journal accept-restore'";

  @Parameters(
      paramLabel = "FILE",
      description =
          "A file written by 'backup' or 'backup-schedule', or a folder with the backups of one machine, of which the newest is taken.")
  private Path file = Path.of("");

  @Option(
      names = "--journal",
      paramLabel = "ADDRESS",
      description =
          "postgresql://USER@HOST/DATABASE or cassandra://HOST/KEYSPACE. An empty one gets the backup's event log; one that has the fleet's log keeps it (default: an embedded journal). With --check, compares the backup with that log.")
  private @Nullable String journal;

  @Option(
      names = "--journal-only",
      description =
          "After the database was lost: restores only the event log, and keeps this machine's directory.")
  private boolean journalOnly;

  @Option(
      names = "--check",
      description =
          "Only checks that the backup can be restored: verifies its files, keys and event log in a temporary folder, and starts nothing.")
  private boolean check;

  @Option(
      names = "--work-dir",
      paramLabel = "DIR",
      description =
          "Where --check creates its temporary folder, which needs disk space for the journal and the bundles (default: the system's temporary folder).")
  private @Nullable Path work;

  @Option(
      names = "--allow-missing",
      description =
          "Restores a scheduled backup even if files in the folder 'shared' beside it are missing or damaged. With --check, accepts only that it lacks keys, releases, archives or sealed files.")
  private boolean allowMissing;

  @Override
  public Integer call() {
    if (check ? journalOnly : work != null) {
      throw usage(
          "--check takes only FILE, --journal, --work-dir and --allow-missing, and --work-dir needs --check");
    }
    if (Files.isDirectory(file)) {
      file = newestIn(file.toAbsolutePath().normalize());
      note("the newest backup is " + file);
    }
    if (check) {
      return check(file.toAbsolutePath().normalize());
    }
    return report(fleet.data(), "restored ", withProgress("restore: ", this::restore));
  }

  /** Each machine's backup has the whole journal. */
  private Path newestIn(Path folder) {
    return journalOnly
        ? NewestBackup.ofFleet(folder, DirectoryAccess.open(fleet.data()).fleet())
        : NewestBackup.ofOneMachine(folder);
  }

  private int check(Path backup) {
    Path folder = work == null ? Path.of(System.getProperty("java.io.tmpdir")) : work;
    JournalLocation location =
        journal == null ? null : JournalSetup.settings(fleet.data(), journal);
    BackupCheck.Result result =
        withProgress(
            "check: ", status -> BackupCheck.of(backup, folder.toAbsolutePath(), location, status));
    if (!allowMissing && result.gaps().stream().anyMatch(RestoreGaps.Gap::failsCheck)) {
      throw new WardenException(
          "%s is not enough to recover; take a new backup, or add --allow-missing if the rest is kept elsewhere%s"
              .formatted(backup, RestoreGaps.lines(result.gaps())));
    }
    return report(backup, backup + " would restore ", result);
  }

  private int report(Path subject, String opening, BackupCheck.Result result) {
    List<String> lacks = result.gaps().stream().map(RestoreGaps.Gap::text).toList();
    return done(
        new Resource(subject.toString(), Map.of("holds", result.holds(), "lacks", lacks)),
        opening + result.holds() + RestoreGaps.lines(result.gaps()));
  }

  /** The result with the gaps of the restored directory, which never fail the restore. */
  private BackupCheck.Result result(String holds, boolean journalIsLater, Consumer<String> status) {
    status.accept("looking for missing keys and releases");
    try (FleetStore store = FleetStore.open(fleet.data())) {
      return new BackupCheck.Result(
          holds,
          RestoreGaps.of(FleetDirectory.open(fleet.data()).orElseThrow(), store, journalIsLater));
    } catch (WardenException e) {
      return new BackupCheck.Result(holds, List.of(RestoreGaps.unknown(e)));
    }
  }

  private BackupCheck.Result restore(Consumer<String> status) {
    Path data = fleet.data();
    if (journalOnly) {
      return result(restoreJournal(data, status) + consequences(data), false, status);
    }
    // A malformed address or a missing driver is refused before the long part.
    String shown =
        journal == null ? "" : JournalLocation.quoted(JournalSetup.settings(data, journal));
    try (RestoreTarget target = RestoreTarget.claim(data)) {
      SharedRestore shared = allowMissing ? SharedRestore.AVAILABLE : SharedRestore.ALL;
      String restored =
          FleetRestore.into(file.toAbsolutePath().normalize(), target, shared, status).in(data);
      if (journal == null) {
        target.finish();
        return result(restored + consequences(data) + ONE_COPY, false, status);
      }
      JournalLocation location = locate(journal, shown, target);
      FleetDirectory here = FleetDirectory.open(data).orElseThrow();
      if (JournalSetup.holdsJournalOf(here, location)) {
        boolean older = JournalLoss.holdIfOlder(here, location);
        JournalRestore.attach(here, location);
        target.finish();
        return result(
            "%s; it uses the fleet's journal at %s, which is unchanged"
                    .formatted(restored, location)
                + (older ? OLDER_JOURNAL + RestoreHold.NOTICE : "")
                + NEW_CHECKPOINTS,
            true,
            status);
      }
      var _ = JournalMigration.run(data, location, status);
      target.finish();
      return result(
          "%s, with its journal at %s".formatted(restored, shown) + consequences(data) + ONE_COPY,
          false,
          status);
    } catch (IOException e) {
      throw notRestored(data, e);
    }
  }

  /**
   * The location by the restored settings. If they are unusable, the fleet stays for their repair.
   */
  private JournalLocation locate(String address, String shown, RestoreTarget target)
      throws IOException {
    Path data = fleet.data();
    try {
      // The restored settings can name files that no backup holds.
      return JournalSetup.settings(data, address);
    } catch (WardenException e) {
      target.finish();
      throw new WardenException(
          ("the fleet is restored with an embedded journal, because %s; correct that, and finish"
                  + " with 'mycelium journal migrate --to %s --data %s', or for an address that has the fleet's journal with 'mycelium journal accept-restore --journal %s --data %s'")
              .formatted(e.getMessage(), shown, data, shown, data),
          e);
    }
  }

  /** A fleet on loopback has no workers. */
  private static String consequences(Path data) {
    return REPEATED_WORK
        + UNDONE_REVOCATIONS
        + RestoreHold.NOTICE
        + NEW_CHECKPOINTS
        + (Machine.of(data).isPresent() ? RETURNING_WORKERS : "");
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
}
