package io.mycelium.machine.journal;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.persistence.h2.server.JournalServer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** A warden's access to its fleet's journal. The warden serves only the embedded one. */
public final class ServedJournal implements AutoCloseable {
  private final FleetDirectory fleet;
  private final Optional<JournalServer> server;

  private ServedJournal(FleetDirectory fleet, Optional<JournalServer> server) {
    this.fleet = fleet;
    this.server = server;
  }

  /**
   * Starts the embedded server, unless the journal is in another store or the machine is a worker.
   */
  public static ServedJournal start(FleetDirectory fleet) {
    return new ServedJournal(
        fleet,
        fleet.isWorker() || JournalSetup.current(fleet.root()).isPresent()
            ? Optional.empty()
            : Optional.of(JournalServer.start(fleet.journal(), 0)));
  }

  /** The file from which nodes learn where the store is. */
  public Path connectionFile() {
    return FleetStore.connectionFile(fleet);
  }

  /** Writes the journal to a new file, while nodes go on writing. */
  public void backup(Path file, Consumer<String> progress) {
    server.ifPresentOrElse(
        embedded -> embedded.backup(file), () -> backupStopped(fleet, file, progress));
  }

  /** Backs up a journal that this machine does not serve now. */
  public static void backupStopped(FleetDirectory fleet, Path file, Consumer<String> progress) {
    fleet.requireMember("journal");
    JournalSetup.current(fleet.root())
        .ifPresentOrElse(
            remote ->
                JournalSetup.refusing(
                    () ->
                        RemoteBackup.write(
                            remote, fleet.root().resolve("backup.journal"), file, progress)),
            () -> JournalServer.backup(fleet.journal(), file));
  }

  /** Replaces the passwords of the embedded journal. */
  public void replacePasswords(Consumer<String> progress) {
    if (server.isEmpty()) {
      throw new WardenException("this machine serves no embedded journal");
    }
    try {
      server.get().replacePasswords(progress);
    } catch (IllegalStateException e) {
      throw new WardenException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Frees the memory of an embedded journal's cache. */
  public void dropCache() {
    server.ifPresent(JournalServer::dropCache);
  }

  @Override
  public void close() {
    // A method reference would load H2, which a worker's archive lacks.
    if (server.isPresent()) {
      server.get().close();
    }
  }
}
