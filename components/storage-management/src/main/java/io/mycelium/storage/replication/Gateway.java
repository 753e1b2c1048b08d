package io.mycelium.storage.replication;

import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The NBD server of this node, on which every volume of the fleet is an export. */
final class Gateway {
  private final Storage storage;
  private final Primaries primaries;
  private final ServerSocketChannel server;
  private final Set<SocketChannel> sockets = ConcurrentHashMap.newKeySet();
  private final Set<Upstream> upstreams = ConcurrentHashMap.newKeySet();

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
      Upstream upstream;
      try {
        upstream = new Upstream(storage, primaries, Client.of(export, storage.self()), socket);
        upstream.connect();
      } catch (VolumeException e) {
        handshake.refuse(e);
        return;
      }
      upstreams.add(upstream);
      try {
        new Connection(socket, upstream, storage.context().executor())
            .serve(handshake::accept, _ -> server.isOpen());
      } finally {
        upstreams.remove(upstream);
      }
    } catch (IOException | InterruptedException e) {
      storage.context().log().debug("an NBD client has left: " + e);
    } finally {
      sockets.remove(socket);
    }
  }

  /** Lets clients whose primary is gone find the next one; never waits. */
  void check() {
    if (!server.isOpen()) {
      throw Wire.unavailable("the NBD socket has failed");
    }
    upstreams.forEach(Upstream::check);
  }

  void close() {
    Wire.close(server);
    upstreams.forEach(Upstream::drop);
    sockets.forEach(Wire::close);
  }
}
