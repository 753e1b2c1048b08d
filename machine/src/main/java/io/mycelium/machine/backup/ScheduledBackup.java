package io.mycelium.machine.backup;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.cache.FreeSpace;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FinishedFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes one backup into a {@link BackupFolder}. It gets its number only after a trial restore, and
 * older ones are deleted only then, so the process may be killed at any step.
 */
public final class ScheduledBackup {
  private final FleetDirectory fleet;
  private final BackupPlan plan;
  private final Ports ports;
  private final BackupFolder folder;
  private final BackupRoom room;

  /**
   * The steps that need a running fleet, and the machine.
   *
   * @param copyJournal has {@link #copyJournal} called in the process that serves the journal
   * @param fetchBundles gets the bundles of other machines, and names those that it can't get
   * @param absentArchives the archives that the event log names and the fleet directory lacks
   * @param verifyLog refuses a restored fleet directory whose event log is not intact
   */
  public record Ports(
      ComponentBackup.Nodes nodes,
      Runnable copyJournal,
      Supplier<List<String>> fetchBundles,
      Supplier<List<Path>> absentArchives,
      Consumer<Path> verifyLog,
      FreeSpace space,
      InstantSource clock,
      Consumer<String> progress) {}

  /**
   * A backup that has passed its check.
   *
   * @param holds a description of its content
   * @param leftOut the files of components, and the sealed files, that it leaves out
   * @param lacks the other files that it should have and has not
   * @param complete whether it has all files that it should have, apart from {@code absentSealed}
   * @param absentSealed the sealed files that this machine lacks
   */
  public record Taken(
      Path file,
      String holds,
      List<String> leftOut,
      List<String> lacks,
      boolean complete,
      List<Path> absentSealed) {}

  ScheduledBackup(FleetDirectory fleet, BackupPlan plan, Ports ports) {
    this.fleet = fleet;
    this.plan = plan;
    this.ports = ports;
    this.folder = new BackupFolder(plan.place(), fleet.fleet());
    this.room = new BackupRoom(ports.space());
  }

  /** In the fleet directory, where nobody else can read. */
  static Path scratch(FleetDirectory fleet) {
    return fleet.root().resolve("backup.scheduled");
  }

  /** Puts a copy of the journal where the running backup expects it. */
  public static void copyJournal(FleetDirectory fleet, FleetBackup.JournalCopy journal) {
    FleetBackup.copyJournal(journal, scratch(fleet).resolve(BackupContents.JOURNAL));
  }

  /** Refuses a folder that is not mounted, or that another directory writes to. */
  void requireOwner(BackupRuns.Owner own) {
    BackupRuns.Owner found =
        folder
            .owner()
            .orElseThrow(
                () ->
                    new WardenException(
                        "the backups in %s are not there; mount their disk, or start a new series with '%s'"
                            .formatted(folder.path(), plan.command())));
    if (!own.continues(found)) {
      throw new WardenException(
          "another copy of this fleet, in %s of its machine, has taken %s; stop that copy, and run '%s --take-over'"
              .formatted(found.directory(), folder.path(), plan.command()));
    }
  }

  Taken take(BackupRuns runs) throws IOException, InterruptedException {
    BackupRuns.Owner owner = runs.owner();
    // A lowered number of backups, or a draft of a killed run, makes room first.
    Files.deleteIfExists(folder.draft());
    if (folder.prune(plan.keep())) {
      folder.sweep();
    }
    folder.claim(owner);
    try (Closeable _ = () -> tidy(owner);
        Closeable _ = () -> FileTree.delete(scratch(fleet));
        ComponentBackup components = new ComponentBackup(fleet)) {
      Taken taken = write(components, runs);
      // Before the deletions: retries after their failure would soon displace all older backups.
      runs.succeeded(ports.clock().instant(), taken.lacks()).write(fleet.root());
      return taken;
    }
  }

  private Taken write(ComponentBackup components, BackupRuns runs)
      throws IOException, InterruptedException {
    FileTree.delete(scratch(fleet));
    PrivateFiles.createDirectories(scratch(fleet));
    room.require(fleet.root(), 2 * bytes(FinishedFiles.below(fleet.journal())), "free disk space");
    // INVARIANT: the components before the journal, and the journal before the files it names.
    List<String> leftOut = new ArrayList<>(components.collect(ports.nodes()));
    Instant time = ports.clock().instant();
    ports.progress().accept("copying the journal");
    ports.copyJournal().run();
    Path journal = scratch(fleet).resolve(BackupContents.JOURNAL);
    room.require(
        folder.path(), Files.size(journal) + bytes(ComponentBackup.collected(fleet).values()));
    List<String> lacks = new ArrayList<>();
    SharedCopy shared = new SharedCopy(fleet, folder, room, ports.progress());
    BackupContents contents =
        FleetBackup.writeSharing(
            fleet,
            journal,
            list -> {
              lacks.addAll(ports.fetchBundles().get());
              shared.writeTo(list, plan.files(), ports.absentArchives());
            },
            folder.draft(),
            ports.progress());
    lacks.addAll(shared.omissions());
    shared.absentSealedFiles().ifPresent(leftOut::add);
    Files.delete(journal);
    check();
    requireOwner(runs.owner());
    // Decided at the end, because this backup also serves a due time that has passed meanwhile.
    boolean forKeys =
        !runs.isDue(plan, ports.clock().instant()) && !SavedFiles.unsavedKeys(fleet).isEmpty();
    boolean complete = lacks.isEmpty() && components.hasAll();
    Path file = folder.commit(time, forKeys, complete);
    // These files are in the backup, so no older one has to stay for them.
    shared.vanishedFiles().ifPresent(lacks::add);
    LastBackup.record(fleet.root(), time, file);
    components.recordUnsaved();
    return new Taken(
        file,
        FleetBackup.describe(fleet, contents, file) + shared.summary(),
        leftOut,
        lacks,
        complete,
        shared.elsewhere());
  }

  private static long bytes(Collection<Path> files) {
    return files.stream().mapToLong(file -> file.toFile().length()).sum();
  }

  /** A backup of a damaged journal is better than none, but must not displace the good ones. */
  private void check() throws IOException {
    Path trial = scratch(fleet).resolve("fleet");
    try {
      var _ = FleetRestore.into(folder.draft(), trial, SharedRestore.SIZES, ports.progress());
      ports.verifyLog().accept(trial);
    } catch (RuntimeException e) {
      AtomicFile.rename(folder.draft(), folder.unverified());
      throw new WardenException(
          "the new backup fails its check, so it is kept as %s and replaces no other: %s"
              .formatted(folder.unverified(), OperatorWords.of(e)),
          e);
    }
  }

  /** Also after a failure, whose copies would otherwise fill the folder. */
  private void tidy(BackupRuns.Owner owner) throws IOException {
    requireOwner(owner);
    ports.progress().accept("deleting old backups");
    Files.deleteIfExists(folder.draft());
    var _ = folder.prune(plan.keep());
    folder.sweep();
  }
}
