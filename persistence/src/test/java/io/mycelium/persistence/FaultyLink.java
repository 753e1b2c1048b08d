package io.mycelium.persistence;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/** Forwards connections to a loopback port, and makes the server behind it look slow or gone. */
final class FaultyLink implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final AtomicInteger repliesUntilCut = new AtomicInteger();
  private final ReentrantLock gate = new ReentrantLock();
  private final int serverPort;
  private volatile boolean away;

  FaultyLink(int serverPort) throws IOException {
    this.serverPort = serverPort;
    Thread.ofPlatform().daemon().start(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Loses the n-th reply from now on, and all connections with it. */
  void cutAtReply(int n) {
    repliesUntilCut.set(n);
  }

  /** Calls the cut off; returns whether it has happened. */
  boolean wasCut() {
    return repliesUntilCut.getAndSet(0) <= 0;
  }

  /** Forwards nothing while the action runs. */
  void stalled(Runnable action) {
    gate.lock();
    try {
      action.run();
    } finally {
      gate.unlock();
    }
  }

  /** Keeps no connection while the action runs. */
  void away(Runnable action) {
    away = true;
    sockets.forEach(this::drop);
    action.run();
    away = false;
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
        sockets.addAll(List.of(client, server));
        Thread.ofPlatform().daemon().start(() -> forward(client, server, false));
        Thread.ofPlatform().daemon().start(() -> forward(server, client, true));
      }
    } catch (IOException closed) {
      sockets.forEach(this::drop);
    }
  }

  private void forward(Socket from, Socket to, boolean replies) {
    byte[] buffer = new byte[65_536];
    try {
      to.setTcpNoDelay(true);
      for (int n = from.getInputStream().read(buffer);
          n >= 0 && !away;
          n = from.getInputStream().read(buffer)) {
        stalled(() -> {});
        if (replies && repliesUntilCut.decrementAndGet() == 0) {
          sockets.forEach(this::drop);
        }
        to.getOutputStream().write(buffer, 0, n);
      }
    } catch (IOException cut) {
      drop(from);
    }
    drop(to);
  }

  private void drop(Socket socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
