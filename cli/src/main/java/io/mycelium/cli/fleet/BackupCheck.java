package io.mycelium.cli.fleet;

import io.mycelium.audit.proof.ArchivedJournal;
import io.mycelium.audit.proof.JournalProof;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.proof.Verdict;
import io.mycelium.cli.audit.LocalLog;
import io.mycelium.cli.task.Unfinished;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.backup.FleetRestore;
import io.mycelium.machine.backup.SharedRestore;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Proves that a backup would restore, without starting a node or changing a file of it. */
final class BackupCheck {
  private BackupCheck() {}

  /** How a check treats the archives and sealed files that the event log names. */
  enum Archives {
    /** Verifies them, and refuses if one is missing. */
    REQUIRED,
    /** Verifies them if all are there. */
    OPTIONAL,
    /** Verifies only the journal. */
    SKIPPED
  }

  /** Restores a backup into a new folder below {@code work}, verifies it, and deletes it. */
  static String of(Path backup, Path work, Archives archives, Consumer<String> status) {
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
        return restored.fleet()
            + restored.components()
            + restored.shared()
            + verifyLog(root, archives, status);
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
  static String verifyLog(Path root, Archives archives, Consumer<String> status) {
    status.accept("verifying the event log");
    try {
      return LocalLog.with(
          root,
          (log, _) -> {
            boolean skips = archives == Archives.SKIPPED;
            List<Path> missing = skips ? List.of() : missingArchives(log);
            Verdict verdict =
                log.verdict(
                    skips || !missing.isEmpty(),
                    events -> status.accept("verified %d events".formatted(events)));
            if (verdict.fault() != null) {
              throw new WardenException(
                  "the backup's event log is not intact: %s; run 'mycelium audit verify' on the fleet, and check an earlier backup"
                      .formatted(verdict.fault()));
            }
            return "; its %d events are intact".formatted(verdict.events())
                + (missing.isEmpty() ? "" : lacking(missing, archives))
                + outside(log);
          });
    } catch (IOException e) {
      throw new WardenException("the backup's event log can't be read: " + e, e);
    }
  }

  /** The check reads {@code journal.sealed-folder} as it is now. */
  private static String outside(JournalProof log) {
    List<Path> files =
        log.seals().current().seals().stream()
            .flatMap(seal -> log.sealed().find(seal).stream())
            .filter(file -> !file.startsWith(log.archives()))
            .toList();
    return files.isEmpty()
        ? ""
        : "; %d sealed files are not in the backup but in %s, so copy that folder too"
            .formatted(files.size(), files.getFirst().getParent());
  }

  private static String lacking(List<Path> missing, Archives archives) {
    String lacks =
        "lacks %d archives or sealed files of the event log, such as %s"
            .formatted(missing.size(), missing.getFirst().getFileName());
    if (archives == Archives.REQUIRED) {
      throw new WardenException(
          "the backup %s; put them into archive/ in the fleet directory and take a new backup, or add --allow-missing if other machines' backups or journal.sealed-folder have them"
              .formatted(lacks));
    }
    return "; it %s, so none was verified".formatted(lacks);
  }

  static List<Path> missingArchives(JournalProof log) {
    try (ArchivedJournal all = new ArchivedJournal(log.store(), log.archives())) {
      Stream<Path> sealed =
          log.seals().current().seals().stream()
              .filter(seal -> log.sealed().find(seal).isEmpty())
              .map(seal -> log.archives().resolve(seal.name()));
      return Stream.concat(all.missing().stream(), sealed).toList();
    }
  }

  /** A clause on the sealed files that a restored directory lacks; it never fails the restore. */
  static String sealedElsewhere(Path root) {
    Path archives = FleetDirectory.open(root).orElseThrow().archives();
    try (FleetStore store = FleetStore.open(root)) {
      long absent =
          new SealLog(store.reader())
              .current().seals().stream()
                  .filter(seal -> Files.notExists(archives.resolve(seal.name())))
                  .count();
      return absent == 0
          ? ""
          : "; %d sealed files are not in the backup, so restore journal.sealed-folder too, or put them into %s"
              .formatted(absent, archives);
    } catch (WardenException | JournalUnavailableException e) {
      return "; its sealed files can't be listed (%s), so run 'mycelium audit verify'"
          .formatted(e.getMessage());
    }
  }
}
