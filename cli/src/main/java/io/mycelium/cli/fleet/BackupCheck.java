package io.mycelium.cli.fleet;

import io.mycelium.audit.proof.FleetProof;
import io.mycelium.audit.proof.Verdict;
import io.mycelium.cli.audit.LocalLog;
import io.mycelium.cli.task.Unfinished;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.backup.FleetRestore;
import io.mycelium.machine.backup.SharedRestore;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.JournalStore;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Proves that a backup would restore, without starting a node or changing a file of it. */
final class BackupCheck {
  private BackupCheck() {}

  /** The description of a backup, and what it lacks. */
  record Result(String holds, List<RestoreGaps.Gap> gaps) {}

  /**
   * Restores a backup into a new folder below {@code work}, verifies it, and deletes it.
   *
   * @param journal the fleet's database, with which the backup is compared; null for its own
   *     journal
   */
  static Result of(
      Path backup, Path work, @Nullable JournalLocation journal, Consumer<String> status) {
    try {
      Path scratch = Files.createTempDirectory(work, "mycelium-check");
      // The folder holds all keys, so it must not outlive a Ctrl-C.
      Thread hook = Thread.ofPlatform().unstarted(() -> discard(scratch));
      Runtime.getRuntime().addShutdownHook(hook);
      try (Unfinished.Hook _ = new Unfinished.Hook(hook);
          Closeable _ = () -> FileTree.delete(scratch)) {
        Path root = scratch.resolve("fleet");
        FleetRestore.Restored restored =
            FleetRestore.into(backup, root, SharedRestore.LINKS, status);
        String log = verifyLog(root, FleetProof.FileUse.AVAILABLE, status);
        status.accept("looking for missing keys and releases");
        return new Result(
            restored.fleet() + restored.components() + restored.shared() + log,
            gaps(root, journal));
      }
    } catch (IOException e) {
      throw new WardenException(
          "%s can't be checked in %s (%s); choose another folder with --work-dir"
              .formatted(backup, work, e),
          e);
    }
  }

  private static void discard(Path scratch) {
    try {
      FileTree.delete(scratch);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Verifies the hash chains of a restored directory's event log; returns a clause on them. */
  static String verifyLog(Path root, FleetProof.FileUse files, Consumer<String> status) {
    status.accept("verifying the event log");
    try {
      return LocalLog.with(
          root,
          (log, _) -> {
            Verdict verdict =
                log.verdict(files, events -> status.accept("verified %d events".formatted(events)));
            if (verdict.fault() != null) {
              throw new WardenException(
                  "the backup's event log is not intact: %s; run 'mycelium audit verify' on the fleet, and check an earlier backup"
                      .formatted(verdict.fault()));
            }
            return "; its %d events are intact".formatted(verdict.events())
                + (verdict.omitted() == 0
                    ? ""
                    : ", and %d more are left out".formatted(verdict.omitted()));
          });
    } catch (IOException e) {
      throw new WardenException("the backup's event log can't be read: " + e, e);
    }
  }

  private static List<RestoreGaps.Gap> gaps(Path root, @Nullable JournalLocation journal) {
    FleetDirectory fleet = FleetDirectory.open(root).orElseThrow();
    if (journal != null && !JournalSetup.holdsJournalOf(fleet, journal)) {
      throw new WardenException(
          "%s does not hold the journal of fleet %s; correct the address, or leave --journal out"
              .formatted(journal, fleet.fleet()));
    }
    try (JournalStore store =
        journal == null ? FleetStore.open(root) : JournalSetup.open(root, journal)) {
      return RestoreGaps.of(fleet, store, journal != null);
    }
  }
}
