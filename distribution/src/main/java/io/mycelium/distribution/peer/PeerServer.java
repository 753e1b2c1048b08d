package io.mycelium.distribution.peer;

import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.SharedContent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data plane's server: sends cached chunks to peers that present a ticket, on its own port.
 * Each connection has a thread; one timer closes the connections that are past their deadline.
 *
 * <p>Connections use platform threads. Sending a file to a slow reader blocks a virtual thread's
 * carrier in the system call, so a few slow readers would stall all virtual threads of the process.
 */
public final class PeerServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);
  private static final long SWEEP_MS = 100;

  /** The listen backlog: how many connections the operating system queues for {@code accept}. */
  private static final int MAX_BACKLOG = 4_096;

  /** The minimum time between logs of dropped connections, so a flood can't fill the disk. */
  private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The oldest connections of a crowded address that get the time to finish their handshakes. */
  private static final int SPARED = 24;

  /** With so many handshakes open, further connections wait in the backlog while channels open. */
  private static final int BUSY_STRANGERS = 16;

  /** Silent connections open no channel, so they hold up the backlog for no longer than this. */
  private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final Duration BUSY_PAUSE = Duration.ofMillis(2);
  private static final Duration SLOW_PAUSE = Duration.ofMillis(50);

  private final ServerSocketChannel listener;
  private final PeerConnection.Environment environment;
  private final PeerLimits limits;

  /** The open connections, oldest first. Read while other threads add and remove entries. */
  private final Queue<PeerConnection> connections = new LinkedBlockingQueue<>();

  private final ScheduledExecutorService sweeper =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("peer-server-sweeper").factory());
  private final AtomicBoolean sweepDue = new AtomicBoolean();
  private final LongSupplier nanos;

  private volatile @Nullable NodeChannels channels;
  private volatile long openedAtNanos;
  private volatile boolean slow;

  /** Only the accepting thread uses this field and the next. */
  private long dismissed;

  private long loggedAtNanos;

  /**
   * Binds the port and starts to accept connections.
   *
   * @param address the interface and port; port 0 takes a free one
   * @param content looks up a bundle's shareable content, such as {@code ComponentDiskCache::share}
   * @param nanos a monotonic clock in nanoseconds
   */
  public PeerServer(
      InetSocketAddress address,
      TicketBook tickets,
      Function<Digest, Optional<SharedContent>> content,
      PeerServerSettings settings,
      LongSupplier nanos) {
    this.limits = settings.limits();
    this.nanos = nanos;
    this.loggedAtNanos = nanos.getAsLong() - LOG_INTERVAL_NANOS;
    this.openedAtNanos = nanos.getAsLong() - PROGRESS_NANOS;
    this.environment =
        new PeerConnection.Environment(
            tickets,
            content,
            new SendingRate(limits.maxBytesPerSecond(), nanos),
            new PieceListService(),
            new UploadSlots(limits),
            settings,
            nanos,
            this::closed,
            () -> channels);
    try {
      listener = ServerSocketChannel.open().bind(address, MAX_BACKLOG);
    } catch (IOException e) {
      sweeper.close();
      throw new UncheckedIOException("cannot listen on " + address + ": " + e.getMessage(), e);
    }
    Thread.ofVirtual().name("peer-server-accept").start(this::accept);
  }

  /** The address that the server listens on. */
  public InetSocketAddress address() {
    try {
      return (InetSocketAddress) listener.getLocalAddress();
    } catch (IOException e) {
      throw new UncheckedIOException("the server is closed", e);
    }
  }

  /** Also accepts these channels from now on. */
  public void serve(NodeChannels others) {
    channels = others;
  }

  /** Whether to accept only 20 connections a second, which leaves the processors to other work. */
  public void acceptSlowly(boolean slowly) {
    slow = slowly;
  }

  /** How many connections are open. */
  public int connectionCount() {
    return connections.size();
  }

  private void accept() {
    while (listener.isOpen()) {
      try {
        admit(listener.accept());
        awaitTurn();
      } catch (IOException e) {
        if (listener.isOpen()) {
          LOG.warn("cannot accept a connection: {}", e.toString());
          // Without a pause a lack of file descriptors would keep a processor busy.
          Deadline.pauseUnlessInterrupted(Duration.ofMillis(SWEEP_MS));
        }
      }
    }
  }

  /** Handshakes that share the processors all end late, so a crowd takes turns. */
  private void awaitTurn() {
    if (slow) {
      Deadline.pauseUnlessInterrupted(SLOW_PAUSE);
    }
    while (listener.isOpen()
        && nanos.getAsLong() - openedAtNanos < PROGRESS_NANOS
        && connections.stream().filter(PeerConnection::isStranger).count() >= BUSY_STRANGERS) {
      Deadline.pauseUnlessInterrupted(BUSY_PAUSE);
    }
  }

  private void closed(PeerConnection connection) {
    if (connection.isHandedOver()) {
      openedAtNanos = nanos.getAsLong();
    }
    connections.remove(connection);
  }

  private void admit(SocketChannel channel) throws IOException {
    InetAddress from = ((InetSocketAddress) channel.getRemoteAddress()).getAddress();
    Map<InetAddress, List<PeerConnection>> strangers =
        connections.stream()
            .filter(PeerConnection::isStranger)
            .collect(Collectors.groupingBy(PeerConnection::remote));
    if (strangers.values().stream().mapToInt(List::size).sum() >= limits.maxStrangers()) {
      dismiss(Collections.max(strangers.values(), Comparator.comparingInt(List::size)));
    }
    PeerConnection connection = new PeerConnection(channel, from, environment);
    connections.add(connection);
    sweepSoon();
    try {
      environment.settings().start("peer-" + from.getHostAddress(), connection);
    } catch (IOException e) {
      connections.remove(connection);
      connection.end();
      throw e;
    }
  }

  /**
   * Closes the oldest of these unauthenticated connections; real peers send a ticket at once. Of
   * very many it spares some until their hello is overdue: when workers behind one address all
   * reconnect, each handshake would otherwise be closed before its end.
   */
  private void dismiss(List<PeerConnection> strangers) {
    PeerConnection oldest = strangers.get(strangers.size() > 2 * SPARED ? SPARED : 0);
    connections.remove(oldest);
    oldest.end();
    dismissed++;
    long now = nanos.getAsLong();
    if (now - loggedAtNanos >= LOG_INTERVAL_NANOS) {
      loggedAtNanos = now;
      LOG.info(
          "{} connections from {} have shown no ticket yet, all together {}, which is the limit:"
              + " closed the oldest, as {} before",
          strangers.size(),
          oldest.remote(),
          limits.maxStrangers(),
          dismissed - 1);
    }
  }

  /** The timer runs only while there are connections. */
  private void sweepSoon() {
    if (!connections.isEmpty() && sweepDue.compareAndSet(false, true)) {
      try {
        var _ = sweeper.schedule(this::sweep, SWEEP_MS, TimeUnit.MILLISECONDS);
      } catch (RejectedExecutionException closed) {
        connections.forEach(PeerConnection::end);
      }
    }
  }

  private void sweep() {
    sweepDue.set(false);
    sweepSoon();
    long now = nanos.getAsLong();
    connections.stream().filter(each -> each.isOverdue(now)).forEach(PeerConnection::end);
  }

  /** Closes the port and all connections. */
  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      LOG.warn("cannot close the listener: {}", e.toString());
    }
    sweeper.shutdownNow();
    connections.forEach(PeerConnection::end);
  }
}
