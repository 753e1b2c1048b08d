package io.mycelium.storage.csi;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** A gRPC server on a Unix socket that only its owner can use. It loads no native code. */
final class SocketServer implements AutoCloseable {
  private static final int MAX_PATH_BYTES = 106;
  private static final int MAX_REQUEST_BYTES = 1 << 20;
  private static final int GRACE_SECONDS = 3;

  private final EventLoopGroup loop;
  private final Server server;

  private SocketServer(Path socket, List<ServerServiceDefinition> services, Executor handlers) {
    loop =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("csi", true), NioIoHandler.newFactory());
    server =
        NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
            .channelType(NioServerDomainSocketChannel.class)
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            // Unix sockets lack this option, and pooled buffers would outlive the server.
            .withChildOption(ChannelOption.SO_KEEPALIVE, null)
            .withChildOption(ChannelOption.ALLOCATOR, new UnpooledByteBufAllocator(false))
            .maxInboundMessageSize(MAX_REQUEST_BYTES)
            .executor(handlers)
            .addServices(services)
            .build();
  }

  /** Listens on a path, or on a {@code unix://} address. */
  static SocketServer start(
      String address, List<ServerServiceDefinition> services, Executor handlers) {
    Path socket = path(address);
    try {
      Files.createDirectories(socket.resolveSibling(""));
      removeIfStale(socket);
      SocketServer started = new SocketServer(socket, services, handlers);
      try {
        started.server.start();
        Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
      } catch (IOException e) {
        started.close();
        throw e;
      }
      return started;
    } catch (IOException e) {
      throw new VolumeException(
          Reason.UNAVAILABLE,
          "can't listen on %s; run the node as root, or choose another socket: %s"
              .formatted(socket, e));
    }
  }

  private static Path path(String address) {
    String path = address.replaceFirst("^unix://", "");
    if (!path.matches("/\\P{Cntrl}+") || path.getBytes(UTF_8).length > MAX_PATH_BYTES) {
      throw new VolumeException(
          Reason.INVALID,
          "the socket '%.200s' must be an absolute path of at most %d bytes"
              .formatted(address, MAX_PATH_BYTES));
    }
    return Path.of(path);
  }

  private static void removeIfStale(Path socket) throws IOException {
    if (!Files.exists(socket, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    int mode = (int) Files.getAttribute(socket, "unix:mode", LinkOption.NOFOLLOW_LINKS);
    if ((mode & 0170000) != 0140000) {
      throw new VolumeException(
          Reason.CONFLICT, "%s exists and is not a socket; choose another path".formatted(socket));
    }
    try (SocketChannel _ = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      throw new VolumeException(
          Reason.IN_USE,
          "another server listens on %s; run one driver for each socket".formatted(socket));
    } catch (ConnectException e) {
      Files.delete(socket);
    }
  }

  /** Gives running calls a moment to end, and removes the socket. */
  @Override
  public void close() {
    boolean interrupted = Thread.interrupted();
    try {
      var _ = server.shutdown().awaitTermination(GRACE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      interrupted = true;
    } finally {
      server.shutdownNow();
      var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
