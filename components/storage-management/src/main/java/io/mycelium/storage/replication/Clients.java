package io.mycelium.storage.replication;

import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import java.nio.channels.ByteChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The connections of one primary, and the claim that they hold on its volume. */
final class Clients {
  /**
   * How long a client without a generation keeps others out after it has lost its connection. One
   * with a generation does so until it leaves, since an idle guest does not reconnect.
   */
  private static final Duration GRACE = Duration.ofSeconds(15);

  private final Storage storage;
  private final Primary primary;
  private final List<CopyKeeper> currentCopies;
  private final List<Connection> connections = new CopyOnWriteArrayList<>();
  private volatile Deadline grace = Deadline.after(GRACE);

  Clients(Storage storage, Primary primary, List<CopyKeeper> currentCopies) {
    this.storage = storage;
    this.primary = primary;
    this.currentCopies = currentCopies;
  }

  Primary primary() {
    return primary;
  }

  /**
   * Serves a client until its connection ends.
   *
   * @throws VolumeException only before the greeting
   */
  void serve(Client client, ByteChannel channel, Connection.Greeting greeting)
      throws InterruptedException {
    for (CopyKeeper copy : currentCopies) {
      copy.awaitFirstAttempt();
    }
    Connection connection = new Connection(client, channel, primary, storage.context().executor());
    admit(connection);
    boolean hasLeft = false;
    try {
      hasLeft = connection.serve(greeting, client.node().equals(storage.self()));
    } finally {
      grace = Deadline.after(GRACE);
      connections.remove(connection);
    }
    // A gateway that stops also closes its streams in order, but its clients are still there.
    if (hasLeft
        && (client.node().equals(storage.self())
            || new Peers(storage).freeBytes(client.node()) >= 0)) {
      release();
    }
  }

  /** The requests of a replaced connection end first, so that none overwrites a later one. */
  private synchronized void admit(Connection connection) throws InterruptedException {
    Client client = connection.client();
    if (client.user().isEmpty() && !connections.isEmpty()) {
      connections.forEach(other -> other.client().claim().requireFree(client.volume()));
    }
    primary.update(it -> it.with(it.claim().replacedBy(client.claim(), it.name())));
    for (Connection other : connections) {
      if (!client.mayShareWith(other.client())) {
        other.drop();
        other.awaitDrained();
      }
    }
    connections.add(connection);
  }

  private synchronized void release() {
    try {
      if (connections.isEmpty()) {
        primary.update(it -> isConnected(it.claim()) ? it.with(it.claim().released()) : it);
      }
    } catch (VolumeException e) {
      storage.context().log().debug("a claim is released later: " + e.getMessage());
    }
  }

  private static boolean isConnected(Claim claim) {
    return claim.state() == Claim.State.CONNECTED;
  }

  /** Drops the connections that can't go on, and ends a claim without one; never waits. */
  void check() {
    for (Connection connection : connections) {
      var node = connection.client().node();
      if (!primary.isOpen() || !(node.equals(storage.self()) || storage.isMember(node))) {
        connection.drop();
      }
    }
    if (connections.isEmpty() && grace.isOver()) {
      grace = Deadline.after(GRACE);
      if (storage
          .volumes()
          .known(primary.volume().name())
          .filter(it -> isConnected(it.claim()) && it.claim().generation() == 0)
          .isPresent()) {
        storage.context().executor().execute(this::release);
      }
    }
  }
}
