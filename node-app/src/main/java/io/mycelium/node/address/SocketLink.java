package io.mycelium.node.address;

import io.mycelium.runtime.stream.Link;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A TCP connection to a client or a replica, as a link. */
final class SocketLink implements Link {
  private static final Logger LOG = LoggerFactory.getLogger(SocketLink.class);

  /** A chunk and its length fit into one TLS record. */
  private static final int CHUNK_BYTES = 16_000;

  private static final int CONNECT_LIMIT_MS = 2_000;

  private final Socket socket;
  private final InputStream in;
  private final OutputStream out;
  private final byte[] buffer = new byte[CHUNK_BYTES];

  SocketLink(Socket socket) throws IOException {
    socket.setTcpNoDelay(true);
    socket.setKeepAlive(true);
    this.socket = socket;
    this.in = socket.getInputStream();
    this.out = socket.getOutputStream();
  }

  /** Connects to a port of 127.0.0.1. */
  static SocketLink toLoopback(int port) throws IOException {
    Socket socket = new Socket(Proxy.NO_PROXY);
    try {
      socket.connect(
          new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), CONNECT_LIMIT_MS);
      return new SocketLink(socket);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  @Override
  public Optional<byte[]> read() throws IOException {
    int count = in.read(buffer);
    return count < 0 ? Optional.empty() : Optional.of(Arrays.copyOf(buffer, count));
  }

  @Override
  public void write(byte[] chunk) throws IOException {
    out.write(chunk);
  }

  @Override
  public void finish() throws IOException {
    if (!socket.isOutputShutdown()) {
      socket.shutdownOutput();
    }
  }

  @Override
  public void close() {
    close(socket);
  }

  /** Resets an unfinished connection, so that the other end can't take a part for the whole. */
  static void close(Socket socket) {
    try (socket) {
      if (!socket.isClosed() && !socket.isOutputShutdown()) {
        socket.setSoLinger(true, 0);
      }
    } catch (IOException e) {
      LOG.debug("closing a connection: {}", e.toString());
    }
  }
}
