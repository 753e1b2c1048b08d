package io.mycelium.benchmarks;

import io.mycelium.distribution.Deadline;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;

/** A TCP relay on loopback that delays all bytes, and does not limit the bandwidth. */
final class DelayedLink implements AutoCloseable {
  private final ServerSocket server;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Duration oneWay;

  /** Bytes on their way; none stand for the end of the stream. */
  private record Segment(byte[] bytes, long dueNanos) {}

  DelayedLink(URI target, Duration roundTrip) throws IOException {
    this(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), target, roundTrip);
  }

  /** A link that listens on this address of loopback. */
  DelayedLink(InetSocketAddress own, URI target, Duration roundTrip) throws IOException {
    this.server = new ServerSocket(own.getPort(), 0, own.getAddress());
    this.oneWay = roundTrip.dividedBy(2);
    var _ =
        threads.submit(
            () -> {
              while (!server.isClosed()) {
                Socket client = server.accept();
                var _ = threads.submit(() -> relay(client, target));
              }
              return true;
            });
  }

  String url() {
    return "http://localhost:" + port();
  }

  int port() {
    return server.getLocalPort();
  }

  private boolean relay(Socket client, URI target) throws IOException, InterruptedException {
    try (client;
        Socket node = new Socket(target.getHost(), target.getPort())) {
      // The handshake of TCP takes a round trip.
      Deadline.pause(oneWay.multipliedBy(2));
      var _ = threads.submit(() -> forward(client, node));
      return forward(node, client);
    }
  }

  private boolean forward(Socket from, Socket to) throws IOException, InterruptedException {
    BlockingQueue<Segment> underWay = new LinkedBlockingQueue<>();
    var _ = threads.submit(() -> receive(from, underWay));
    to.setTcpNoDelay(true);
    for (Segment next = underWay.take(); next.bytes().length > 0; next = underWay.take()) {
      Deadline.pause(Duration.ofNanos(Math.max(0, next.dueNanos() - System.nanoTime())));
      to.getOutputStream().write(next.bytes());
    }
    to.shutdownOutput();
    return true;
  }

  private boolean receive(Socket from, BlockingQueue<Segment> underWay) throws IOException {
    byte[] buffer = new byte[64 << 10];
    try {
      InputStream in = from.getInputStream();
      for (int read = in.read(buffer); read > 0; read = in.read(buffer)) {
        underWay.add(
            new Segment(Arrays.copyOf(buffer, read), System.nanoTime() + oneWay.toNanos()));
      }
      return true;
    } finally {
      underWay.add(new Segment(new byte[0], 0));
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    threads.shutdownNow();
  }
}
