package io.mycelium.node.api.http;

import io.mycelium.distribution.peer.Opening;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.util.Blocker;
import org.eclipse.jetty.util.BufferUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the connections to the API's port that open like those of the data plane on to the node's
 * data plane, unchanged. The data plane authenticates them, and applies its timeouts and limits.
 */
final class DataPlaneRelay extends AbstractConnectionFactory
    implements ConnectionFactory.Detecting {
  private static final Logger LOG = LoggerFactory.getLogger(DataPlaneRelay.class);

  /** A member may relay thousands of idle links, so a buffer grows only once it was full. */
  private static final int SMALL_BUFFER_BYTES = 1 << 10;

  private static final int LARGE_BUFFER_BYTES = 16 << 10;

  /** The time for a client to read the node's last bytes, which a reset could destroy. */
  private static final Duration LINGER = Duration.ofSeconds(2);

  private final InetSocketAddress dataPlane;

  DataPlaneRelay(InetSocketAddress dataPlane) {
    super(Opening.PROTOCOL);
    this.dataPlane = dataPlane;
  }

  @Override
  public Detection detect(ByteBuffer first) {
    return switch (Opening.of(first)) {
      case DATA_PLANE -> Detection.RECOGNIZED;
      case OTHER -> Detection.NOT_RECOGNIZED;
      case INCOMPLETE -> Detection.NEED_MORE_BYTES;
    };
  }

  @Override
  public Connection newConnection(Connector connector, EndPoint client) {
    return configure(new Relayed(client, connector), connector, client);
  }

  private final class Relayed extends AbstractConnection implements Connection.UpgradeTo {
    private ByteBuffer inbound = BufferUtil.allocate(SMALL_BUFFER_BYTES);

    Relayed(EndPoint client, Connector connector) {
      super(client, connector.getExecutor());
    }

    @Override
    public void onUpgradeTo(ByteBuffer first) {
      inbound = BufferUtil.allocate(Math.max(SMALL_BUFFER_BYTES, first.remaining()));
      BufferUtil.append(inbound, first);
    }

    @Override
    public void onOpen() {
      super.onOpen();
      Thread.startVirtualThread(this::relay);
    }

    /** The relay's threads wait with callbacks of their own. */
    @Override
    public void onFillable() {}

    private void relay() {
      try (EndPoint client = getEndPoint();
          SocketChannel node = SocketChannel.open(dataPlane)) {
        client.setIdleTimeout(0);
        ((SocketChannel) client.getTransport()).setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        node.setOption(StandardSocketOptions.TCP_NODELAY, true);
        Thread forward = Thread.startVirtualThread(() -> forward(client, node));
        ByteBuffer outbound = ByteBuffer.allocate(SMALL_BUFFER_BYTES);
        while (node.read(outbound.clear()) >= 0) {
          try (Blocker.Callback written = Blocker.callback()) {
            client.write(written, outbound.flip());
            written.block();
          }
          outbound = grownIfFull(outbound);
        }
        client.shutdownOutput();
        boolean _ = forward.join(LINGER);
      } catch (IOException | InterruptedException e) {
        LOG.debug("a relayed connection has ended: {}", e.toString());
      }
    }

    private void forward(EndPoint client, SocketChannel node) {
      try {
        do {
          while (inbound.hasRemaining()) {
            node.write(inbound);
          }
        } while (fill(client));
        node.shutdownOutput();
      } catch (IOException e) {
        abort(client, node, e);
      }
    }

    private boolean fill(EndPoint client) throws IOException {
      inbound = grownIfFull(inbound);
      BufferUtil.clear(inbound);
      int count;
      while ((count = client.fill(inbound)) == 0) {
        try (Blocker.Callback readable = Blocker.callback()) {
          client.fillInterested(readable);
          readable.block();
        }
      }
      return count > 0;
    }

    private static ByteBuffer grownIfFull(ByteBuffer used) {
      return used.limit() == used.capacity() && used.capacity() < LARGE_BUFFER_BYTES
          ? ByteBuffer.allocate(LARGE_BUFFER_BYTES)
          : used;
    }

    private static void abort(EndPoint client, SocketChannel node, IOException cause) {
      client.close(cause);
      try {
        node.close();
      } catch (IOException e) {
        LOG.debug("closing a relayed connection: {}", e.toString());
      }
    }
  }
}
