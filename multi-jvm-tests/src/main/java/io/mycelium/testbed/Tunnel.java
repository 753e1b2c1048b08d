package io.mycelium.testbed;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A loopback port of the test whose connections continue from one host to a port of another. It
 * lets libraries that open their own sockets reach into a {@link Network}.
 */
final class Tunnel implements AutoCloseable {
  private static final int CONNECT_MS = 5_000;
  private static final int END_OF_HEADERS = 0x0d0a0d0a;

  private final Host from;
  private final InetSocketAddress target;
  private final boolean proxy;
  private final ServerSocket server;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();

  private Tunnel(Host from, Host to, int port, boolean proxy) {
    this.from = from;
    this.target = new InetSocketAddress(to.address(), port);
    this.proxy = proxy;
    try {
      this.server = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofPlatform().daemon().name("testbed-tunnel").start(this::accept);
  }

  /** Passes on all bytes. */
  static Tunnel plain(Host from, Host to, int port) {
    return new Tunnel(from, to, port, false);
  }

  /** First answers an HTTP {@code CONNECT}, so that a client can verify the server's real name. */
  static Tunnel proxy(Host from, Host to, int port) {
    return new Tunnel(from, to, port, true);
  }

  InetSocketAddress address() {
    return new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
  }

  private void accept() {
    try {
      while (true) {
        Socket near = server.accept();
        Thread.ofPlatform().daemon().start(() -> serve(near));
      }
    } catch (IOException closed) {
      open.forEach(Tunnel::close);
    }
  }

  private void serve(Socket near) {
    open.add(near);
    try (Socket far = from.socket()) {
      far.connect(target, CONNECT_MS);
      far.setTcpNoDelay(true);
      near.setTcpNoDelay(true);
      if (proxy) {
        skipHeaders(near.getInputStream());
        near.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(US_ASCII));
      }
      Thread.ofPlatform().daemon().start(() -> copy(far, near));
      copy(near, far);
    } catch (IOException | FleetException unreachable) {
      close(near);
    } finally {
      open.remove(near);
    }
  }

  private static void skipHeaders(InputStream input) throws IOException {
    int lastFour = 0;
    while (lastFour != END_OF_HEADERS) {
      int next = input.read();
      if (next < 0) {
        throw new EOFException();
      }
      lastFour = lastFour << Byte.SIZE | next;
    }
  }

  private static void copy(Socket source, Socket sink) {
    try (source;
        sink) {
      source.getInputStream().transferTo(sink.getOutputStream());
    } catch (IOException broken) {
      // Both sockets are closed, which tells both ends.
    }
  }

  private static void close(AutoCloseable socket) {
    try {
      socket.close();
    } catch (Exception e) {
      throw new FleetException("a socket can't be closed", e);
    }
  }

  @Override
  public void close() {
    close(server);
  }
}
