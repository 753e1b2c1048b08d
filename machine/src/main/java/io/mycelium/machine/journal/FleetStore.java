package io.mycelium.machine.journal;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.DirectoryOwner;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.LockFile;
import io.mycelium.persistence.EventRemoval;
import io.mycelium.persistence.EventStore;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.SharedRecords;
import io.mycelium.persistence.SnapshotStore;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * A command's connection to the store of a fleet, running or stopped. The embedded journal of a
 * stopped fleet is served by this process until {@link #close}, and the fleet can't start
 * meanwhile.
 */
public final class FleetStore implements JournalStore {
  /** Held by the process that serves an embedded journal. */
  private static final String SERVER_LOCK = "server.lock";

  private final JournalStore store;
  private final Runnable release;

  private FleetStore(JournalStore store, Runnable release) {
    this.store = store;
    this.release = release;
  }

  /** Opens the store of the fleet in a directory; throws {@link WardenException} if it can't. */
  public static FleetStore open(Path root) {
    return open(root, DirectoryOwner::require);
  }

  /** The same for work that root may do too; the owner gets the journal's files back afterwards. */
  public static FleetStore openAsOwnerOrRoot(Path root) {
    return open(root, DirectoryOwner::requireOrRoot);
  }

  private static FleetStore open(Path root, Consumer<Path> requireRight) {
    FleetDirectory fleet =
        FleetDirectory.open(root)
            .orElseThrow(() -> new WardenException("there is no fleet in " + root));
    fleet.requireMember("journal");
    JournalSetup.requireJournal(fleet);
    boolean remote = JournalSetup.current(root).isPresent();
    JournalStore store = JournalSetup.refusing(() -> JournalStores.open(connectionFile(fleet)));
    try {
      if (remote) {
        store.reader().check();
      }
      // In a copy of a running fleet's directory, the connection file names the original's server.
      if (remote || (LockFile.isHeld(fleet.journal().resolve(SERVER_LOCK)) && answers(store))) {
        return new FleetStore(store, () -> {});
      }
      requireRight.accept(root);
      return new FleetStore(store, serve(fleet));
    } catch (RuntimeException e) {
      store.close();
      throw new WardenException("the journal can't be opened: " + e.getMessage(), e);
    }
  }

  /** Serves the embedded journal; returns the action that ends that. */
  private static Runnable serve(FleetDirectory fleet) {
    DirectoryOwner.refuseForeignLinksIn(fleet.root(), fleet.journal());
    JournalServer server;
    try {
      server = JournalServer.start(fleet.journal(), 0);
    } finally {
      DirectoryOwner.handOver(fleet.root(), fleet.journal());
    }
    return () -> {
      try {
        server.close();
      } finally {
        DirectoryOwner.handOver(fleet.root(), fleet.journal());
      }
    };
  }

  /** The file from which nodes learn where the store is. */
  public static Path connectionFile(FleetDirectory fleet) {
    return fleet.journal().resolve(JournalServer.CONNECTION_FILE);
  }

  private static boolean answers(JournalStore store) {
    try {
      store.reader().check();
      return true;
    } catch (JournalUnavailableException notServed) {
      return false;
    }
  }

  @Override
  public JournalReader reader() {
    return store.reader();
  }

  @Override
  public EventStore events() {
    return store.events();
  }

  @Override
  public EventRemoval removal() {
    return store.removal();
  }

  @Override
  public SnapshotStore snapshots() {
    return store.snapshots();
  }

  @Override
  public SharedRecords records() {
    return store.records();
  }

  @Override
  public void close() {
    store.close();
    release.run();
  }
}
