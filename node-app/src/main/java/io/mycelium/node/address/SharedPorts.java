package io.mycelium.node.address;

import io.mycelium.distribution.Deadline;
import io.mycelium.machine.settings.NodeAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the nodes of one fleet directory listen on the same ports of one address, with SO_REUSEPORT.
 *
 * <p>That option would also share a port with another fleet or program of the same user. So each
 * listener holds a shared lock on the port's byte of a file, and a node that finds no such lock
 * first checks that the port is free. The system releases the locks of a dead node.
 */
final class SharedPorts implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(SharedPorts.class);
  private static final int MAX_BACKLOG = 4_096;
  private static final Duration TURN_LIMIT = Duration.ofSeconds(1);

  private final String host;
  private final Path file;

  /** Stays open, because closing any channel of a file releases all locks of the process on it. */
  private @Nullable FileChannel locks;

  SharedPorts(String host, Path folder) {
    this.host = host;
    this.file = folder.resolve("services-%s.lock".formatted(host));
  }

  /** Fails if something else than a node of this fleet directory has the port. */
  synchronized void check(int port) throws IOException {
    try (FileLock _ = awaitTurn()) {
      requireFreeOrShared(port);
    } catch (OverlappingFileLockException e) {
      LOG.debug("this node has port {} itself", port);
    }
  }

  /** Passes each accepted connection on, until the result is closed. */
  synchronized Closeable listen(int port, Consumer<Socket> accepted) throws IOException {
    ServerSocket server = new ServerSocket();
    try (FileLock _ = awaitTurn()) {
      requireFreeOrShared(port);
      server.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      server.bind(new InetSocketAddress(InetAddress.getByName(host), port), MAX_BACKLOG);
      FileLock listening = locks().lock(port, 1, true);
      CompletableFuture<Void> accepting =
          CompletableFuture.runAsync(() -> accept(server, accepted), Thread::startVirtualThread);
      return () -> {
        try (listening) {
          server.close();
          // The port is free only when the thread has left accept.
          accepting.join();
        }
      };
    } catch (OverlappingFileLockException e) {
      server.close();
      throw new IOException("another service has the port", e);
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  private void requireFreeOrShared(int port) throws IOException {
    try (FileLock alone = locks().tryLock(port, 1, false)) {
      if (alone != null) {
        new ServerSocket(port, 1, InetAddress.getByName(host)).close();
      }
    }
  }

  /** Byte 0 lets one node at a time check and bind. A frozen node must not block the others. */
  private FileLock awaitTurn() throws IOException {
    Deadline deadline = Deadline.after(TURN_LIMIT);
    do {
      FileLock turn = locks().tryLock(0, 1, false);
      if (turn != null) {
        return turn;
      }
      Deadline.pauseUnlessInterrupted(Duration.ofMillis(5));
    } while (!deadline.isOver());
    throw new IOException("another node has locked " + file);
  }

  private FileChannel locks() throws IOException {
    if (locks == null) {
      Files.createDirectories(file.resolveSibling(""));
      locks =
          FileChannel.open(
              file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }
    return locks;
  }

  private static void accept(ServerSocket server, Consumer<Socket> accepted) {
    while (!server.isClosed()) {
      try {
        accepted.accept(server.accept());
      } catch (IOException e) {
        if (!server.isClosed()) {
          LOG.warn(
              "cannot accept a connection on port {}: {}", server.getLocalPort(), e.toString());
          // Without a pause, a lack of file descriptors would keep a processor busy.
          Deadline.pauseUnlessInterrupted(Duration.ofSeconds(1));
        }
      }
    }
  }

  /** Describes a failure of {@link #check} or {@link #listen}, with a remedy. */
  String problem(int port, IOException failure) {
    return "can't listen on %s:%d (%s); %s"
        .formatted(
            NodeAddress.bracketed(host),
            port,
            failure.getMessage(),
            port < 1_024 ? "choose a free port from 1024 on" : "free that port, or choose another");
  }

  @Override
  public synchronized void close() throws IOException {
    if (locks != null) {
      locks.close();
    }
  }
}
