package io.mycelium.benchmarks.consensus;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.Endpoints;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.ByteChannel;
import java.nio.channels.Channels;
import java.util.Map;
import javax.net.ssl.SSLServerSocket;
import org.jspecify.annotations.Nullable;

/**
 * Sends bytes to another node through a stream or a TLS socket, and answers with the nanoseconds
 * until their receipt was confirmed. Its jar holds this one class, so it has no nested classes.
 */
public final class StreamComponent implements Component {
  static final String NODE = "node";
  static final String STREAM = "stream";
  static final String SOCKET = "socket";
  static final int BLOCK_BYTES = 64 << 10;
  static final int BLOCKS = 4096;

  @SuppressWarnings("NullAway.Init")
  private volatile ComponentContext context;

  /** For the node. */
  public StreamComponent() {}

  @Override
  public void start(ComponentContext given) throws IOException {
    context = given;
    given
        .messaging()
        .onStream(
            (_, _, stream) ->
                receive(Channels.newInputStream(stream), Channels.newOutputStream(stream)));
    Endpoints.Address own = given.endpoints().reserve(SOCKET);
    SSLServerSocket server =
        (SSLServerSocket)
            given
                .identity()
                .tls()
                .context()
                .getServerSocketFactory()
                .createServerSocket(own.port(), 1, InetAddress.getByName(own.host()));
    server.setNeedClientAuth(true);
    // The cipher that the data plane chooses.
    server.setEnabledCipherSuites(new String[] {"TLS_AES_128_GCM_SHA256"});
    var _ = given.executor().submit(() -> serve(server));
  }

  private static boolean serve(SSLServerSocket server) throws IOException {
    try (server) {
      while (!Thread.currentThread().isInterrupted()) {
        try (Socket socket = server.accept()) {
          socket.setTcpNoDelay(true);
          receive(socket.getInputStream(), socket.getOutputStream());
        }
      }
      return true;
    }
  }

  private static void receive(InputStream in, OutputStream out) throws IOException {
    out.write(0);
    byte[] block = new byte[BLOCK_BYTES];
    for (int i = 0; i < BLOCKS; i++) {
      if (in.readNBytes(block, 0, BLOCK_BYTES) < BLOCK_BYTES) {
        throw new IOException("the sender stopped after %d blocks".formatted(i));
      }
    }
    out.write(0);
  }

  @Override
  public byte[] run(TaskContext task) throws IOException {
    if (task.operation().equals(NODE)) {
      return context.node().value().getBytes(UTF_8);
    }
    Map<String, @Nullable Object> input = Json.object(task.input());
    NodeId to = new NodeId(String.valueOf(input.get(NODE)));
    if (task.operation().equals(STREAM)) {
      try (ByteChannel stream = context.messaging().open(to, STREAM)) {
        return send(Channels.newInputStream(stream), Channels.newOutputStream(stream));
      }
    }
    Endpoints.Address other = context.endpoints().find(to, SOCKET).orElseThrow();
    try (Socket socket =
        context
            .identity()
            .tls()
            .context()
            .getSocketFactory()
            .createSocket(other.host(), other.port())) {
      socket.setTcpNoDelay(true);
      return send(socket.getInputStream(), socket.getOutputStream());
    }
  }

  private static byte[] send(InputStream in, OutputStream out) throws IOException {
    byte[] block = new byte[BLOCK_BYTES];
    awaitReceiver(in);
    long begun = System.nanoTime();
    for (int i = 0; i < BLOCKS; i++) {
      out.write(block);
    }
    awaitReceiver(in);
    return Long.toString(System.nanoTime() - begun).getBytes(UTF_8);
  }

  private static void awaitReceiver(InputStream in) throws IOException {
    if (in.read() < 0) {
      throw new IOException("the receiver closed the connection");
    }
  }
}
