package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Deadline;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The session of one of the gateway's clients with the primary, on whichever node that is.
 *
 * <p>A client that names itself is disconnected when the session is lost, and connects again. An
 * anonymous one could not be told from another then. So it keeps its connection, and its open
 * requests are sent again in a new session.
 */
final class Upstream implements Session {
  /** How long a new client waits for a failover before it is refused. */
  private static final Duration FAILOVER_LIMIT = Duration.ofSeconds(25);

  /** How long it waits for the claim of a client that has just left. */
  private static final Duration RELEASE_LIMIT = Duration.ofSeconds(2);

  private static final Duration RESUME_LIMIT = Duration.ofMinutes(10);
  private static final Duration RETRY = Duration.ofMillis(200);

  private final Storage storage;
  private final Primaries primaries;
  private final Client client;
  private final ByteChannel socket;
  private final AtomicBoolean isResuming = new AtomicBoolean();
  private final Unflushed unflushed = new Unflushed();
  private volatile boolean resumes;
  private volatile @Nullable Session session;
  private volatile @Nullable Dialled dialled;

  private record Dialled(NodeId primary, ByteChannel stream) {}

  Upstream(Storage storage, Primaries primaries, Client client, ByteChannel socket) {
    this.storage = storage;
    this.primaries = primaries;
    this.client = client.identified();
    this.socket = socket;
    this.resumes = client.user().isEmpty();
  }

  /** Opens the first session; throws the refusal. */
  void connect() throws InterruptedException {
    Deadline failover = Deadline.after(FAILOVER_LIMIT);
    for (Deadline release = Deadline.after(RELEASE_LIMIT); ; Deadline.pause(RETRY)) {
      try {
        session = dial(storage.volume(client.volume()));
        return;
      } catch (VolumeException e) {
        if (!socket.isOpen()
            || (!(e.reason() == Reason.UNAVAILABLE && !failover.isOver())
                && !(e.reason() == Reason.IN_USE && !release.isOver()))) {
          throw e;
        }
      }
    }
  }

  private Session dial(VolumeRecord volume) throws InterruptedException {
    NodeId primary = volume.copies().primary();
    dialled = null;
    if (primary.equals(storage.self())) {
      return primaries.of(volume.name()).admit(client, () -> {});
    }
    // COMPAT(0.6): without the flag, a primary of 0.3.0 takes a lost stream for a client that left.
    Map<String, Object> request = Map.of("export", client.export(), "disconnects", true);
    try {
      ByteChannel stream =
          new Peers(storage).open(primary, Peers.CLIENT, request, Peers.NO_TIMEOUT);
      dialled = new Dialled(primary, stream);
      try {
        Fields greeting = Wire.receive(stream);
        if (greeting.has("uptime-ms")
            && unflushed.isOlderThan(Duration.ofMillis(greeting.number("uptime-ms")))) {
          throw new VolumeException(Reason.CONFLICT, "a reboot may have lost unflushed writes");
        }
        return new Remote(Link.over(stream, storage.context().executor()), greeting.number("size"));
      } catch (IOException | VolumeException e) {
        Wire.close(stream);
        throw e;
      }
    } catch (IOException e) {
      throw Wire.unavailable(
          "volume %s is on node %s, which does not serve it: %s; see 'mycelium get residents'"
              .formatted(volume.name(), primary, Wire.textOf(e)));
    }
  }

  private Session session() {
    return Objects.requireNonNull(session);
  }

  @Override
  public long sizeBytes() {
    return session().sizeBytes();
  }

  @Override
  public Reply execute(Request request) throws IOException, InterruptedException {
    while (true) {
      Session used = session();
      try {
        long before = unflushed.count();
        Reply reply = used.execute(request);
        if (reply.error() == 0) {
          unflushed.acknowledged(request, before);
        }
        return reply;
      } catch (IOException e) {
        resume(used);
      }
    }
  }

  private synchronized void resume(Session lost) throws IOException, InterruptedException {
    if (!session().equals(lost)) {
      return;
    }
    lost.close(false);
    for (Deadline limit = Deadline.after(RESUME_LIMIT); resumes; Deadline.pause(RETRY)) {
      try {
        VolumeRecord volume = storage.volume(client.volume());
        // After another user or a recovery, the content is no longer what the client expects.
        if (!volume.claim().user().equals(client.user()) || volume.sizeBytes() != sizeBytes()) {
          break;
        }
        session = dial(volume);
        return;
      } catch (VolumeException e) {
        if (e.reason() != Reason.UNAVAILABLE || limit.isOver()) {
          break;
        }
      }
    }
    abandon();
    throw new IOException("the session is lost");
  }

  @Override
  public boolean isOpen() {
    return session == null || session().isOpen();
  }

  /** Ends a session whose primary is gone, and has a lost one replaced; never waits. */
  void check() {
    Dialled remote = dialled;
    if (remote != null
        && (!storage.isMember(remote.primary())
            || storage
                .volumes()
                .known(client.volume())
                .filter(it -> !it.copies().primary().equals(remote.primary()))
                .isPresent())) {
      Wire.close(remote.stream());
    }
    if (!isOpen() && isResuming.compareAndSet(false, true)) {
      storage.context().executor().execute(this::resumeInBackground);
    }
  }

  private void resumeInBackground() {
    try {
      Session last = session();
      if (!last.isOpen()) {
        resume(last);
      }
      isResuming.set(false);
    } catch (IOException | InterruptedException e) {
      Wire.close(socket);
    }
  }

  @Override
  public void abandon() {
    resumes = false;
  }

  /** Ends the session and keeps the claim; never waits. */
  void drop() {
    abandon();
    Dialled remote = dialled;
    if (remote != null) {
      Wire.close(remote.stream());
    }
  }

  @Override
  public void close(boolean hasLeft) {
    abandon();
    synchronized (this) {
      session().close(hasLeft);
    }
  }

  /** A session with a primary on another node. */
  private record Remote(Link link, long sizeBytes) implements Session {
    @Override
    public Reply execute(Request request) throws IOException {
      Reply reply = link.send(request).join();
      if (reply.error() == Reply.LOST) {
        throw new IOException(link.whyClosed());
      }
      return reply;
    }

    @Override
    public boolean isOpen() {
      return link.isOpen();
    }

    @Override
    public void close(boolean hasLeft) {
      if (hasLeft) {
        var _ = link.send(Request.of(Nbd.DISCONNECT, 0, 0, 0));
      }
      link.close("the session is over");
    }
  }
}
