package io.mycelium.machine.journal;

import io.mycelium.audit.proof.SealLog;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.persistence.JournalCopies;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.h2.server.JournalImport;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Backs a journal outside of the fleet up by copying it into a temporary embedded one. All backups
 * then have one format, and each can be restored to any store.
 */
final class RemoteBackup {
  private static final String ARCHIVE_LOG = "Archive|";

  private RemoteBackup() {}

  /** Copies the feed as far as it reaches now; returns the file. */
  static Path write(JournalLocation settings, Path scratch, Path file, Consumer<String> progress) {
    try (RemoteStore source = JournalSetup.open(scratch, settings)) {
      JournalMove.outdated(source.records())
          .ifPresent(
              why -> {
                throw new WardenException(why);
              });
      FileTree.delete(scratch);
      try (JournalServer server = JournalServer.start(scratch, 0);
          JournalStore copy = JournalStores.open(server.connectionFile())) {
        copy(source, copy, scratch, progress);
        server.backup(file);
      } finally {
        FileTree.delete(scratch);
      }
      return file;
    } catch (IOException e) {
      throw new IllegalStateException("%s can't be removed: %s".formatted(scratch, e), e);
    }
  }

  /** Fills the empty embedded journal that this process serves in a folder. */
  static void copy(RemoteStore source, JournalStore copy, Path folder, Consumer<String> progress) {
    source.reader().check();
    copyEvents(source, folder, progress);
    JournalCopies.snapshots(source, copy, progress);
    RecordCopies.copy(source.records(), copy.records());
  }

  private static void copyEvents(RemoteStore source, Path scratch, Consumer<String> progress) {
    try (JournalImport into = JournalImport.into(scratch)) {
      // The entities that may be removed meanwhile, of which the copy could then hold a part.
      Set<String> sealed = new HashSet<>();
      long through = SealLog.sealedIndex(source.reader());
      long lastIndex =
          source.export(
              (row, change) -> {
                if (row.ordering() <= through) {
                  sealed.add(row.persistenceId());
                }
                into.add(row, change);
                progress.accept("copying event " + row.ordering());
              });
      // Last, so that an entity which was archived meanwhile is whole or a stub.
      JournalCopies.forEachStub(source.reader(), into::add);
      // Such a run may have deleted events that the copy neither has nor names as archived.
      if (!source.reader().eventsAfter(lastIndex, ARCHIVE_LOG, 1).isEmpty()) {
        throw new IllegalStateException(
            "'journal archive' ran during the backup; repeat the backup");
      }
      JournalReader now = source.reader();
      if (SealLog.sealedIndex(now) != through
          || sealed.stream()
              .anyMatch(id -> now.events(id, 1, 1, 1).isEmpty() && now.stub(id).isEmpty())) {
        throw new IllegalStateException(JournalCopies.REMOVED_MEANWHILE);
      }
      into.continueAfter(lastIndex);
    }
  }
}
