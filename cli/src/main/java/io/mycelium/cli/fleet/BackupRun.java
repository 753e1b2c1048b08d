package io.mycelium.cli.fleet;

import io.mycelium.audit.proof.FleetProof;
import io.mycelium.cli.audit.LocalLog;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.distribution.cache.FreeSpace;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.backup.BackupSchedule;
import io.mycelium.machine.backup.ScheduledBackup;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetLock;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.ServedJournal;
import io.mycelium.machine.warden.WardenClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Takes a scheduled backup in this process, whether the fleet is up or down. */
record BackupRun(FleetCommand verb, FleetDirectory fleet) {
  /** How long the components may take to provide their files; nobody waits for this backup. */
  private static final Duration COMPONENTS_LIMIT = Duration.ofMinutes(10);

  /** Takes the backup and prints its content; returns the exit code. */
  int take(BackupSchedule schedule) {
    verb.fleet.needNoLogin();
    boolean storedFiles = BackupSchedule.planOf(fleet.root()).files();
    ScheduledBackup.Taken taken = verb.withProgress("backup: ", status -> run(schedule, status));
    List<String> leftOut =
        Stream.of(
                taken.leftOut(),
                taken.lacks(),
                BackupCommand.neverIncluded(fleet.root(), storedFiles))
            .flatMap(List::stream)
            .toList();
    return BackupCommand.report(
        verb,
        taken.file(),
        taken.holds(),
        leftOut,
        taken.complete() && areGivenUp(taken.absentSealed()));
  }

  private boolean areGivenUp(List<Path> sealed) {
    if (sealed.isEmpty()) {
      return true;
    }
    try (FleetStore store = FleetStore.open(fleet.root())) {
      return sealed.stream()
          .map(file -> String.valueOf(file.getFileName()))
          .allMatch(RestoreGaps.givenUp(fleet, store.reader()));
    }
  }

  private ScheduledBackup.Taken run(BackupSchedule schedule, Consumer<String> status) {
    try {
      return schedule.run(
          new ScheduledBackup.Ports(
              new BackupTasks(verb.fleet, fleet, COMPONENTS_LIMIT, verb.spec()),
              () -> copyJournal(status),
              () -> fetchBundles(status),
              this::absentArchives,
              restored -> BackupCheck.verifyLog(restored, FleetProof.FileUse.NONE, status),
              FreeSpace.ofFileSystem(),
              InstantSource.system(),
              status));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new WardenException("the backup was interrupted", e);
    }
  }

  private void copyJournal(Consumer<String> status) {
    Optional<WardenClient> warden = WardenClient.find(fleet.root());
    if (warden.isEmpty()) {
      try (FleetLock _ = FleetLock.take(fleet.root())) {
        ScheduledBackup.copyJournal(
            fleet, file -> ServedJournal.backupStopped(fleet, file, status));
      }
      return;
    }
    try {
      var _ = warden.get().order("copy-journal", "", status);
    } catch (WardenException e) {
      throw new WardenException("the journal was not copied: " + e.getMessage(), e);
    }
  }

  private List<String> fetchBundles(Consumer<String> status) {
    List<String> missing = new ArrayList<>();
    if (BackupCommand.mayLackBundles(fleet)) {
      var _ = BackupCommand.fetchBundles(fleet, status, missing);
    }
    return missing;
  }

  private List<Path> absentArchives() {
    try {
      return LocalLog.with(fleet.root(), (log, _) -> log.missingFiles());
    } catch (IOException e) {
      throw new WardenException("the event log can't be read: " + e, e);
    }
  }
}
