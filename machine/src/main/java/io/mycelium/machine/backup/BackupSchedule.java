package io.mycelium.machine.backup;

import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.LockFile;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.runtime.confinement.DirectoryTag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets a machine's backup schedule and takes its backups, for one process at a time. */
public final class BackupSchedule implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);
  private static final String LOCK = "backup-schedule.lock";

  private final FleetDirectory fleet;
  private final LockFile lock;

  private BackupSchedule(FleetDirectory fleet, LockFile lock) {
    this.fleet = fleet;
    this.lock = lock;
  }

  /** Refuses while a scheduled backup runs. */
  public static BackupSchedule open(FleetDirectory fleet) {
    fleet.requireMember("journal");
    Path file = fleet.root().resolve(LOCK);
    return new BackupSchedule(
        fleet,
        LockFile.take(file)
            .orElseThrow(
                () ->
                    new WardenException(
                        "a scheduled backup is running; wait for it, or end it with 'kill %s'"
                            .formatted(LockFile.holder(file)))));
  }

  /** Whether another process takes a scheduled backup of this fleet directory now. */
  public static boolean isRunning(Path root) {
    return LockFile.isHeld(root.resolve(LOCK));
  }

  /**
   * Stores the plan, and makes its folder this directory's.
   *
   * @param takeOver whether to do so even if the folder has another directory's backups
   */
  public void set(BackupPlan plan, boolean takeOver) {
    requireUsable(Path.of(plan.folder()));
    BackupFolder folder = new BackupFolder(plan.place(), fleet.fleet());
    BackupRuns.Owner owner = own().orElseGet(() -> BackupRuns.first(fleet.root())).owner();
    if (!takeOver && !folder.owner().map(owner::continues).orElse(folder.backups().isEmpty())) {
      throw new WardenException(
          "%s has the backups of another directory of this fleet; if that one is gone for good, add --take-over, which deletes the oldest as new ones are taken; to rehearse a restore, choose another folder"
              .formatted(folder.path()));
    }
    try {
      SharedFolder.createPrivate(folder.path());
      DurableFile.force(Path.of(plan.folder()));
    } catch (IOException e) {
      throw new WardenException(
          "%s can't be made (%s); choose another folder".formatted(folder.path(), e), e);
    }
    folder.claim(owner);
    new BackupRuns(owner, 0, "", "").write(fleet.root());
    PrivateFiles.write(fleet.root().resolve(BackupPlan.FILE), plan);
  }

  private Optional<BackupRuns> own() {
    try {
      return BackupRuns.read(fleet.root());
    } catch (WardenException e) {
      LOG.debug("the damaged record of the runs is replaced", e);
      return Optional.empty();
    }
  }

  private void requireUsable(Path folder) {
    if (!Files.isDirectory(folder)) {
      throw new WardenException("there is no folder %s; create or mount it".formatted(folder));
    }
    if (DirectoryTag.real(folder).startsWith(DirectoryTag.real(fleet.root()))) {
      throw new WardenException(
          "%s is in the fleet directory, and would be lost with it; choose a folder on another disk"
              .formatted(folder));
    }
  }

  /** Ends the schedule, and leaves its backups. */
  public void remove() throws IOException {
    Files.deleteIfExists(fleet.root().resolve(BackupPlan.FILE));
    FileTree.delete(ScheduledBackup.scratch(fleet));
  }

  /** The plan of a fleet directory; refuses one without. */
  public static BackupPlan planOf(Path root) {
    return BackupPlan.read(root)
        .orElseThrow(
            () ->
                new WardenException(
                    "%s has no backup schedule; run 'mycelium backup-schedule set FOLDER'"
                        .formatted(root)));
  }

  /** Takes a backup, and records its outcome for the list of problems. */
  public ScheduledBackup.Taken run(ScheduledBackup.Ports ports) throws InterruptedException {
    BackupPlan plan = planOf(fleet.root());
    BackupRuns runs =
        BackupRuns.read(fleet.root())
            .orElseThrow(() -> new WardenException(BackupHealth.paused(plan)));
    try {
      ScheduledBackup backup = new ScheduledBackup(fleet, plan, ports);
      backup.requireOwner(runs.owner());
      BackupRuns begun = runs.begun();
      // INVARIANT: before the folder, whose count must never be ahead of its owner's.
      begun.write(fleet.root());
      return backup.take(begun);
    } catch (IOException | RuntimeException e) {
      WardenException failure =
          e instanceof WardenException refusal
              ? refusal
              : new WardenException(
                  "the backup to %s has failed: %s".formatted(plan.place(), reason(e)), e);
      try {
        own().orElse(runs).failed(OperatorWords.of(failure)).write(fleet.root());
      } catch (WardenException unrecorded) {
        failure.addSuppressed(unrecorded);
      }
      throw failure;
    }
  }

  private static String reason(Exception e) {
    return e instanceof IOException io ? OperatorWords.reason(io) : OperatorWords.of(e);
  }

  @Override
  public void close() {
    lock.close();
  }
}
