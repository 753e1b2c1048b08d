package io.mycelium.storage.replication;

import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** The sessions of one primary, and the claim that they hold on its volume. */
final class Clients {
  /**
   * How long a client without a generation keeps others out after it has lost its connection. One
   * with a generation does so until it leaves, since an idle guest does not reconnect.
   */
  private static final Duration GRACE = Duration.ofSeconds(15);

  private static final Duration LINK_LIMIT = Duration.ofSeconds(3);

  private final Storage storage;
  private final Primary primary;
  private final Keepers keepers;
  private final List<Admitted> sessions = new CopyOnWriteArrayList<>();
  private volatile Deadline grace = Deadline.after(GRACE);

  Clients(Storage storage, Primary primary, Keepers keepers) {
    this.storage = storage;
    this.primary = primary;
    this.keepers = keepers;
  }

  Primary primary() {
    return primary;
  }

  Keepers keepers() {
    return keepers;
  }

  /**
   * Claims the volume for a client.
   *
   * @param onDrop called when the session can't go on; it must not wait
   */
  Session admit(Client client, Runnable onDrop) throws InterruptedException {
    keepers.awaitFirstAttempts();
    // The client's node serves volumes, so its copy is about to be connected too.
    for (Deadline limit = Deadline.after(LINK_LIMIT);
        primary.isOpen()
            && primary.isCurrent(client.node())
            && !primary.isLinked(client.node())
            && !limit.isOver(); ) {
      Deadline.pause(LINK_LIMIT.dividedBy(30));
    }
    return add(new Admitted(client, onDrop));
  }

  /** The requests of a replaced session end first, so that none overwrites a later one. */
  private synchronized Session add(Admitted session) {
    Client client = session.client;
    if (client.user().isEmpty()) {
      sessions.forEach(other -> other.client.claim().requireFree(client.volume()));
    }
    primary.update(it -> it.with(claimed(it.claim(), client)));
    for (Admitted other : sessions) {
      if (!client.mayShareWith(other.client)) {
        other.drop();
        other.awaitRequests();
      }
    }
    sessions.add(session);
    return session;
  }

  private Claim claimed(Claim stored, Client client) {
    if (sessions.isEmpty() && expires(stored) && !stored.user().equals(client.claim().user())) {
      throw Wire.unavailable(
          "volume %s is in use by %s, which has %d s to reconnect"
              .formatted(client.volume(), stored.user(), GRACE.toSeconds()));
    }
    return stored.replacedBy(client.claim(), client.volume());
  }

  private synchronized void release() {
    try {
      if (sessions.isEmpty()) {
        primary.clean();
        primary.update(
            it ->
                it.with(primary.withFloor(it.copies()))
                    .with(isConnected(it.claim()) ? it.claim().released() : it.claim()));
      }
    } catch (IOException | InterruptedException | VolumeException e) {
      storage.context().log().debug("a claim is released later: " + e.getMessage());
    }
  }

  private static boolean isConnected(Claim claim) {
    return claim.state() == Claim.State.CONNECTED;
  }

  private static boolean expires(Claim claim) {
    return isConnected(claim) && claim.generation() == 0;
  }

  /** Drops the sessions that can't go on, and ends a claim without one; never waits. */
  void check() {
    keepers.check();
    for (Admitted session : sessions) {
      var node = session.client.node();
      if (!primary.isOpen() || !(node.equals(storage.self()) || storage.isMember(node))) {
        session.drop();
      }
    }
    if (!keepers.haveTried()) {
      grace = Deadline.after(GRACE);
    }
    if (sessions.isEmpty() && grace.isOver()) {
      grace = Deadline.after(GRACE);
      if (storage
          .volumes()
          .known(primary.volume().name())
          .filter(it -> expires(it.claim()))
          .isPresent()) {
        storage.context().executor().execute(this::release);
      }
    }
  }

  private final class Admitted implements Session {
    private final Client client;
    private final Runnable onDrop;
    private final ReadWriteLock requests = new ReentrantReadWriteLock();
    private volatile boolean dropped;

    Admitted(Client client, Runnable onDrop) {
      this.client = client;
      this.onDrop = onDrop;
    }

    @Override
    public long sizeBytes() {
      return primary.volume().sizeBytes();
    }

    @Override
    public Reply execute(Request request) throws IOException {
      requests.readLock().lock();
      try {
        if (!dropped) {
          return primary.execute(request);
        }
      } catch (IOException | InterruptedException | RuntimeException e) {
        // The copies may differ now, and the next epoch compares them.
        primary.close(Wire.textOf(e));
        drop();
      } finally {
        requests.readLock().unlock();
      }
      throw new IOException("the session is over");
    }

    @Override
    public boolean isOpen() {
      return !dropped;
    }

    void drop() {
      dropped = true;
      onDrop.run();
    }

    /** Until its requests have ended, the next session must find this one and wait for them. */
    void awaitRequests() {
      requests.writeLock().lock();
      try {
        grace = Deadline.after(GRACE);
        sessions.remove(this);
      } finally {
        requests.writeLock().unlock();
      }
    }

    @Override
    public void close(boolean hasLeft) {
      boolean releases = hasLeft && !dropped;
      dropped = true;
      awaitRequests();
      if (releases) {
        release();
      }
    }
  }
}
