package io.mycelium.machine.backup;

import io.mycelium.audit.proof.CheckpointFile;
import io.mycelium.audit.proof.LastVerification;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.file.FileDeletions;
import io.mycelium.distribution.source.DirectoryTarget;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FinishedFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.JournalMigration;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.h2.server.JournalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;

/** Restores a fleet with a store outside of it, after the loss of a machine or of that store. */
public final class JournalRestore {
  private JournalRestore() {}

  /** Switches a directory that was just restored to a store that has its fleet's journal. */
  public static void attach(FleetDirectory fleet, JournalLocation journal) throws IOException {
    // The nodes' restored checkpoints would wrongly say that the journal was restored.
    for (String node : fleet.nodeNames()) {
      for (Path file : CheckpointFile.filesOf(fleet.node(node))) {
        Files.deleteIfExists(file);
      }
    }
    journal.write(FleetStore.connectionFile(fleet));
    fleet.markHeld(false);
    Files.delete(JournalFiles.retire(fleet.journal()));
  }

  /**
   * Restores a backup's journal into an empty keyspace or schema, and switches a stopped machine to
   * it. The machine keeps its keys and data, and gains the bundles and archives that it lacks.
   *
   * @return a description of the restored journal
   */
  public static String into(
      FleetDirectory fleet, Path backup, JournalLocation journal, Consumer<String> progress)
      throws IOException {
    if (JournalSetup.holdsJournalOf(fleet, journal)) {
      throw new WardenException(
          "%s holds this fleet's journal already; choose an empty %s, or continue with that journal after 'mycelium journal accept-restore --journal %s'"
              .formatted(journal, journal.kind().space(), JournalLocation.quoted(journal)));
    }
    Path scratch = fleet.root().resolve("restore.unfinished");
    try {
      FileTree.delete(scratch);
      String files =
          FleetRestore.into(backup, scratch, SharedRestore.WITHOUT_STORED_FILES, progress).shared();
      FleetDirectory saved = FleetDirectory.open(scratch).orElseThrow();
      if (!saved.fleet().equals(fleet.fleet())) {
        throw new WardenException(
            "%s is a backup of fleet %s, but %s belongs to %s; choose a backup of that fleet"
                .formatted(backup, saved.fleet(), fleet.root(), fleet.fleet()));
      }
      copyMissing(saved.source(), fleet.source());
      copyMissing(saved.archives(), fleet.archives());
      DurableFile.replace(JournalSetup.restoreMarker(fleet), new byte[0]);
      var _ = JournalMigration.run(scratch, journal, progress);
      accept(fleet, journal);
      return "the journal of fleet %s into %s%s; on each other machine, run 'mycelium journal accept-restore --journal %s'"
          .formatted(fleet.fleet(), journal, files, JournalLocation.quoted(journal));
    } finally {
      FileTree.delete(scratch);
    }
  }

  private static void copyMissing(Path from, Path to) throws IOException {
    for (Path file : FinishedFiles.below(from)) {
      Path target = to.resolve(from.relativize(file));
      if (Files.notExists(target)) {
        PrivateFiles.createDirectories(target.resolveSibling(""));
        // A copy, since the folder may be a link to another disk.
        DirectoryTarget.copy(file, target);
      }
    }
  }

  /**
   * Lets a machine whose nodes are stopped run on a journal that is older than what they have seen.
   * Their records of the lost journal move to {@code before-restore/TIME} in their directories.
   */
  public static void accept(FleetDirectory fleet, JournalLocation journal) throws IOException {
    Instant now = InstantSource.system().instant();
    Files.deleteIfExists(fleet.root().resolve(LastVerification.FILE));
    for (String name : fleet.nodeNames()) {
      Path node = fleet.node(name);
      Path aside = setReleasesAside(node, now);
      NodeFolders folders = new NodeFolders(node);
      moveAll(List.of(folders.taskList()), aside);
      // These saved views would not notice a change to an event before their last one.
      moveAll(List.of(folders.timeline(), folders.fileIndex(), folders.replayPoints()), aside);
      // Later erasures are undone. The node reads the earlier ones from the journal again.
      moveAll(List.of(folders.appliedErasures()), aside);
      new FileDeletions(folders.files()).forgetErasures();
      moveAll(CheckpointFile.filesOf(node), aside);
      CheckpointFile.recordRestore(node, now);
      // INVARIANT: last, since the node refuses the new journal as long as it has these.
      moveAll(List.of(FleetMember.copyIn(node), folders.seenEvent()), aside);
      DurableFile.force(node);
    }
    // The restored journal may be from before an upgrade. If it is not, a node raises this again.
    fleet.setOldestVersion(VersionGate.FIRST);
    PrivateFiles.createDirectories(fleet.journal());
    journal.write(FleetStore.connectionFile(fleet));
    fleet.markHeld(false);
    Files.deleteIfExists(JournalSetup.restoreMarker(fleet));
  }

  /** Lets a stopped worker follow a release log that lacks statements which it has seen. */
  public static void acceptOnWorker(FleetDirectory worker) throws IOException {
    for (String name : worker.nodeNames()) {
      var _ = setReleasesAside(worker.node(name), InstantSource.system().instant());
      DurableFile.force(worker.node(name));
    }
  }

  /** Moves a node's position in the release log into a new folder, and returns that. */
  private static Path setReleasesAside(Path node, Instant now) throws IOException {
    Path aside = node.resolve("before-restore").resolve(Long.toString(now.toEpochMilli()));
    PrivateFiles.createDirectories(aside);
    NodeFolders folders = new NodeFolders(node);
    moveAll(List.of(folders.seenReleases(), folders.witnesses()), aside);
    return aside;
  }

  private static void moveAll(List<Path> files, Path folder) throws IOException {
    for (Path file : files) {
      if (Files.exists(file)) {
        AtomicFile.rename(file, folder.resolve(file.getFileName()));
      }
    }
  }
}
