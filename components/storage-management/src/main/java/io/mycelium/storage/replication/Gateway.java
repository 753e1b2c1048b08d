package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.storage.volume.VolumeRecord;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ByteChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The NBD server of this node, on which every volume of the fleet is an export. */
final class Gateway {
  /** How long a client waits for a failover before it is refused. */
  private static final Duration FAILOVER_LIMIT = Duration.ofSeconds(25);

  /** How long it waits for the claim of a client that has just left. */
  private static final Duration RELEASE_LIMIT = Duration.ofSeconds(2);

  private static final Duration RETRY = Duration.ofMillis(200);

  private final Storage storage;
  private final Primaries primaries;
  private final ServerSocketChannel server;
  private final Set<SocketChannel> sockets = ConcurrentHashMap.newKeySet();
  private final Map<ByteChannel, VolumeRecord> relayed = new ConcurrentHashMap<>();

  Gateway(Storage storage, Primaries primaries, Sockets folder) throws IOException {
    this.storage = storage;
    this.primaries = primaries;
    this.server =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(folder.gateway()));
  }

  /** Accepts clients until it is closed. */
  void accept() {
    try (server) {
      while (true) {
        SocketChannel socket = server.accept();
        sockets.add(socket);
        storage.context().executor().execute(() -> serve(socket));
      }
    } catch (IOException e) {
      storage.context().log().debug("the NBD socket is closed: " + e);
    }
  }

  private void serve(SocketChannel socket) {
    try (socket) {
      NbdHandshake handshake = new NbdHandshake(socket);
      String export =
          handshake.awaitChoice(
              name -> storage.volume(Client.of(name, storage.self()).volume()).sizeBytes());
      Deadline failover = Deadline.after(FAILOVER_LIMIT);
      for (Deadline release = Deadline.after(RELEASE_LIMIT);
          server.isOpen();
          Deadline.pause(RETRY)) {
        try {
          connect(export, socket, handshake);
          return;
        } catch (VolumeException e) {
          if (!(e.reason() == Reason.UNAVAILABLE && !failover.isOver())
              && !(e.reason() == Reason.IN_USE && !release.isOver())) {
            handshake.refuse(e);
            return;
          }
        }
      }
    } catch (IOException | InterruptedException e) {
      storage.context().log().debug("an NBD client has left: " + e);
    } finally {
      sockets.remove(socket);
    }
  }

  private void connect(String export, SocketChannel socket, NbdHandshake handshake)
      throws IOException, InterruptedException {
    Client client = Client.of(export, storage.self());
    VolumeRecord volume = storage.volume(client.volume());
    NodeId primary = volume.copies().primary();
    if (primary.equals(storage.self())) {
      primaries.of(volume.name()).serve(client, socket, handshake::accept);
      return;
    }
    boolean accepted = false;
    try (ByteChannel stream =
        new Peers(storage)
            .open(primary, Peers.CLIENT, Map.of("export", export), Peers.NO_TIMEOUT)) {
      relayed.put(stream, volume);
      try {
        long sizeBytes = Wire.receive(stream).number("size");
        accepted = true;
        handshake.accept(sizeBytes);
        Wire.relay(socket, stream, storage.context().executor());
      } finally {
        relayed.remove(stream);
      }
    } catch (IOException e) {
      if (accepted) {
        throw e;
      }
      throw Wire.unavailable(
          "volume %s is on node %s, which does not serve it: %s; see 'mycelium get residents'"
              .formatted(volume.name(), primary, Wire.textOf(e)));
    }
  }

  /** Disconnects the clients of a primary that is gone, so that they find the next one. */
  void check() {
    if (!server.isOpen()) {
      throw Wire.unavailable("the NBD socket has failed");
    }
    relayed.forEach(
        (stream, volume) -> {
          NodeId primary = volume.copies().primary();
          if (!storage.isMember(primary)
              || !storage
                  .volumes()
                  .known(volume.name())
                  .orElse(volume)
                  .copies()
                  .primary()
                  .equals(primary)) {
            Wire.close(stream);
          }
        });
  }

  void close() {
    Wire.close(server);
    sockets.forEach(Wire::close);
    relayed.keySet().forEach(Wire::close);
  }
}
