package io.mycelium.runtime.context;

import io.mycelium.api.Messaging;
import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.runtime.port.StreamPort;
import io.mycelium.runtime.port.StreamPort.Kind;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ByteChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Messages and streams of one slot. The messages to a node share one stream, opened on demand. */
final class SlotMessaging implements Messaging {
  private static final Duration SEND_LIMIT = Duration.ofSeconds(10);
  private static final Duration NO_LIMIT = Duration.ofDays(3650);

  private final SlotAcceptor acceptor;
  private final StreamPort port;
  private final long generation;
  private final Map<NodeId, Peer> peers = new ConcurrentHashMap<>();
  private final Set<Kind> handled = ConcurrentHashMap.newKeySet();

  /** The streams of messages to and from one node. */
  private static final class Peer {
    final ReentrantLock sending = new ReentrantLock();
    final ReentrantLock delivering = new ReentrantLock();

    /** The handle of the newest stream from each slot there. */
    final Map<String, Long> newest = new ConcurrentHashMap<>();

    @Nullable SlotStream outgoing;
  }

  SlotMessaging(SlotAcceptor acceptor, long generation) {
    this.acceptor = acceptor;
    this.port = acceptor.port();
    this.generation = generation;
  }

  @Override
  public void send(NodeId to, byte[] message) throws IOException {
    if (message.length > MAX_MESSAGE_BYTES) {
      throw new IllegalArgumentException(
          "a message has %d bytes, the limit is %d: use a stream"
              .formatted(message.length, MAX_MESSAGE_BYTES));
    }
    acceptor.resources().requireOpen();
    Peer peer = peers.computeIfAbsent(to, _ -> new Peer());
    try {
      if (!peer.sending.tryLock(SEND_LIMIT.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new IOException("timed out after " + SEND_LIMIT);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
    try {
      outgoing(to, peer).writeMessage(message.clone());
    } finally {
      peer.sending.unlock();
    }
  }

  private SlotStream outgoing(NodeId to, Peer peer) throws IOException {
    SlotStream known = peer.outgoing;
    if (known != null && known.isOpen()) {
      return known;
    }
    SlotStream stream = connect(to, Kind.MESSAGES, Long.toString(generation), SEND_LIMIT);
    peer.outgoing = stream;
    // The receiver writes nothing. Reading notices its end before the next message is lost.
    acceptor.threads().start("messages to " + to.shortForm(), () -> awaitEnd(stream));
    return stream;
  }

  private void awaitEnd(SlotStream stream) {
    try (stream) {
      var _ = stream.readChunk(NO_LIMIT);
    } catch (IOException e) {
      acceptor.log().debug("a stream of messages has ended: " + e.getMessage());
    }
  }

  @Override
  public ByteChannel open(NodeId to, String name) throws IOException {
    return open(to, name, DEFAULT_TIMEOUT);
  }

  @Override
  public ByteChannel open(NodeId to, String name, Duration timeout) throws IOException {
    acceptor.resources().requireOpen();
    return connect(to, Kind.STREAMS, name, positive(timeout));
  }

  private SlotStream connect(NodeId to, Kind kind, String name, Duration timeout)
      throws IOException {
    return new SlotStream(port, SlotStream.call(() -> port.open(to.value(), kind, name)), timeout);
  }

  @Override
  public Registration onMessage(MessageHandler handler) {
    Set<SlotStream> streams = ConcurrentHashMap.newKeySet();
    AtomicBoolean wanted = new AtomicBoolean(true);
    Registration listening =
        handle(
            Kind.MESSAGES,
            NO_LIMIT,
            (accepted, stream) -> {
              streams.add(stream);
              try {
                receive(accepted, stream, handler, wanted);
              } finally {
                streams.remove(stream);
              }
            });
    return () -> {
      wanted.set(false);
      listening.close();
      streams.forEach(SlotStream::abort);
    };
  }

  private void receive(
      StreamPort.Accepted accepted, SlotStream stream, MessageHandler handler, AtomicBoolean wanted)
      throws IOException {
    NodeId from = new NodeId(accepted.from());
    Peer peer = peers.computeIfAbsent(from, _ -> new Peer());
    long own = accepted.stream();
    peer.newest.merge(accepted.name(), own, Math::max);
    while (wanted.get()) {
      Optional<byte[]> message = stream.readChunk(NO_LIMIT);
      if (message.isEmpty()) {
        return;
      }
      peer.delivering.lock();
      try {
        // After the sender has reconnected, the rest of its old stream would be out of order.
        if (peer.newest.getOrDefault(accepted.name(), own) != own) {
          return;
        }
        handler.received(from, message.get());
      } catch (RuntimeException e) {
        acceptor.log().error("the message handler has failed", e);
      } finally {
        peer.delivering.unlock();
      }
    }
  }

  @Override
  public Registration onStream(StreamHandler handler) {
    return onStream(DEFAULT_TIMEOUT, handler);
  }

  @Override
  public Registration onStream(Duration timeout, StreamHandler handler) {
    return handle(
        Kind.STREAMS,
        positive(timeout),
        (accepted, stream) -> handler.opened(new NodeId(accepted.from()), accepted.name(), stream));
  }

  private Registration handle(Kind kind, Duration timeout, SlotAcceptor.Server server) {
    acceptor.resources().requireOpen();
    if (!handled.add(kind)) {
      throw new IllegalStateException(
          "the slot has a handler for %s already: close its registration first".formatted(kind));
    }
    try {
      Registration listening = acceptor.listen(kind, timeout, server);
      return acceptor
          .resources()
          .track(
              () -> {
                listening.close();
                handled.remove(kind);
              });
    } catch (RuntimeException e) {
      handled.remove(kind);
      throw e;
    }
  }

  private static Duration positive(Duration timeout) {
    if (!timeout.isPositive()) {
      throw new IllegalArgumentException("timeout is %s, it must be above 0".formatted(timeout));
    }
    return timeout;
  }
}
