package io.mycelium.ram;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An engine whose streams are loopback sockets. Its node id is its port. */
final class LoopbackNode implements Host, AutoCloseable {
  /** Sees each frame that the node has sent as a source. */
  interface Tap {
    void sent(byte type, int bytes) throws IOException;
  }

  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
  private final ServerSocketChannel server = ServerSocketChannel.open();
  final List<String> warnings = new CopyOnWriteArrayList<>();
  final Trackers trackers;
  final MemoryReplicationEngine ram;
  volatile Tap tap = (_, _) -> {};

  LoopbackNode(Path directory) throws IOException {
    this(directory, "one boot");
  }

  LoopbackNode(Path directory, String bootId) throws IOException {
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    trackers = new Trackers(this, new PageHash(new SplittableRandom(1)), directory);
    ram = new MemoryReplicationEngine(this, trackers, System::nanoTime, bootId);
    var _ = executor.submit(this::accept);
  }

  private Void accept() throws IOException {
    while (true) {
      SocketChannel socket = server.accept().setOption(StandardSocketOptions.TCP_NODELAY, true);
      var _ =
          executor.submit(
              () -> {
                try (socket) {
                  ram.serve(socket);
                }
                return null;
              });
    }
  }

  String id() {
    return "%064x".formatted(server.socket().getLocalPort());
  }

  @Override
  public ByteChannel connect(String node) throws IOException {
    int port = HexFormat.fromHexDigits(node, 56, 64);
    SocketChannel socket =
        SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
            .setOption(StandardSocketOptions.TCP_NODELAY, true);
    return new ByteChannel() {
      @Override
      public int write(ByteBuffer frame) throws IOException {
        while (frame.hasRemaining()) {
          socket.write(frame);
        }
        tap.sent(frame.get(Integer.BYTES), frame.limit());
        return frame.limit();
      }

      @Override
      public int read(ByteBuffer into) throws IOException {
        return socket.read(into);
      }

      @Override
      public boolean isOpen() {
        return socket.isOpen();
      }

      @Override
      public void close() throws IOException {
        socket.close();
      }
    };
  }

  @Override
  public Executor executor() {
    return executor;
  }

  @Override
  @SuppressWarnings("MustBeClosedChecker")
  public Arena arena() {
    return Arena.ofShared();
  }

  @Override
  public long now() {
    return System.nanoTime();
  }

  @Override
  public void warn(String line) {
    warnings.add(line);
  }

  @Override
  public void close() throws IOException {
    server.close();
    ram.close();
    executor.shutdownNow();
    executor.close();
  }
}
