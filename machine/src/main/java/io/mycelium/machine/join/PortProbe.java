package io.mycelium.machine.join;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.settings.NodeAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers with a nonce on a node's ports, so that the fleet can check that it reaches them. */
public final class PortProbe implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PortProbe.class);
  private static final int LIMIT_MS = 2_000;

  private final List<ServerSocket> sockets = new ArrayList<>();

  private PortProbe() {}

  /** Refuses an address or ports that this machine can't listen on. */
  public static void requireFree(NodeAddress address) {
    listen(address, "").close();
  }

  /** Answers until it is closed. */
  static PortProbe listen(NodeAddress address, String nonce) {
    PortProbe probe = new PortProbe();
    for (int port : address.ports()) {
      try {
        ServerSocket socket = new ServerSocket(port, 0, InetAddress.ofLiteral(address.bind()));
        probe.sockets.add(socket);
        if (!nonce.isEmpty()) {
          Thread.ofPlatform().daemon().name("port probe").start(() -> answer(socket, nonce));
        }
      } catch (IOException e) {
        probe.close();
        throw new WardenException(
            ("this machine can't listen on %s:%d (%s); give --advertise or --bind one of its own addresses, and"
                    + " free the port or set mycelium.api.port, mycelium.cluster.port and mycelium.data-plane.port")
                .formatted(NodeAddress.bracketed(address.bind()), port, e.getMessage()),
            e);
      }
    }
    return probe;
  }

  private static void answer(ServerSocket server, String nonce) {
    while (!server.isClosed()) {
      try (Socket socket = server.accept()) {
        socket.getOutputStream().write(nonce.getBytes(StandardCharsets.UTF_8));
      } catch (IOException e) {
        LOG.debug("a probe was not answered", e);
      }
    }
  }

  /** Why the port does not answer with the nonce, which may be empty; nothing if it does. */
  static Optional<String> failure(String host, int port, String nonce) {
    byte[] expected = nonce.getBytes(StandardCharsets.UTF_8);
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), LIMIT_MS);
      socket.setSoTimeout(LIMIT_MS);
      return Arrays.equals(socket.getInputStream().readNBytes(expected.length), expected)
          ? Optional.empty()
          : Optional.of("another program answers there");
    } catch (UnknownHostException e) {
      return Optional.of("the name can't be resolved");
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void close() {
    for (ServerSocket socket : sockets) {
      try {
        socket.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
