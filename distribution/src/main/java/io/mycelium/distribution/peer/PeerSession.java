package io.mycelium.distribution.peer;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.delta.OlderIndex;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceSession;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client's end of a connection. Requests are written by a thread of their own, so that a peer
 * which does not read them holds up nobody.
 */
final class PeerSession implements SourceSession {
  private static final Logger LOG = LoggerFactory.getLogger(PeerSession.class);

  /** No frame is empty, so this one ends the writing. */
  private static final ByteBuffer END = ByteBuffer.allocate(0);

  private final P2PClient.Offer offer;
  private final Hello hello;
  private final Transport transport;
  private final Duration connectTimeout;
  private final ContentLayout layout;
  private final PeerAnswers answers;
  private final BlockingQueue<ByteBuffer> outgoing = new LinkedBlockingQueue<>();
  private volatile @Nullable SocketChannel channel;
  private volatile boolean closed;
  private @Nullable Wire wire;
  private @Nullable OlderIndex older;

  /** Null if only whole chunks are requested. */
  private volatile @Nullable ChunkBuilder builder;

  PeerSession(
      P2PClient.Offer offer,
      Hello hello,
      ContentLayout layout,
      Transport transport,
      Duration connectTimeout) {
    this.offer = offer;
    this.hello = hello;
    this.transport = transport;
    this.connectTimeout = connectTimeout;
    this.layout = layout;
    this.answers = new PeerAnswers(layout);
  }

  @Override
  public void reuse(OlderIndex index) {
    if (offer.describes() && !transport.isFree(offer.address().getAddress())) {
      older = index;
    }
  }

  @Override
  public ChunkSet available() {
    // Started first, so that older content is indexed while the session connects.
    if (older != null && older.begin()) {
      builder = new ChunkBuilder(layout, older, outgoing::add, this::requestWhole);
    }
    try {
      Wire open = connect();
      wire = open;
      open.write(hello.encode());
      ChunkSet chunks = answers.map(open);
      Thread.ofVirtual().name("peer-requests-" + offer.address()).start(() -> write(open));
      return chunks;
    } catch (IOException e) {
      throw failed("cannot query its chunks", e);
    }
  }

  private Wire connect() throws IOException {
    Optional<SocketChannel> reached = transport.reach(offer.node());
    SocketChannel opened = reached.isPresent() ? reached.get() : SocketChannel.open();
    channel = opened;
    if (closed) {
      opened.close();
    }
    if (reached.isEmpty()) {
      opened.socket().connect(offer.address(), Math.toIntExact(connectTimeout.toMillis()));
    }
    Wire connected = transport.client(opened);
    NodeId proven = connected.provenPeer().orElse(offer.node());
    if (!proven.equals(offer.node())) {
      throw new ProtocolException("it is node %s, wanted was %s".formatted(proven, offer.node()));
    }
    return connected;
  }

  private void write(Wire open) {
    try {
      for (ByteBuffer frame = outgoing.take(); frame.hasRemaining(); frame = outgoing.take()) {
        open.write(frame);
      }
    } catch (IOException e) {
      // The peer may still send the reason, which the reading thread reports.
      LOG.debug("cannot write to {}: {}", offer.address(), e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void request(int chunk) {
    ChunkBuilder building = builder;
    if (building == null) {
      requestWhole(chunk);
    } else {
      building.request(chunk);
    }
  }

  private void requestWhole(int chunk) {
    answers.expect(chunk);
    outgoing.add(Frame.get(chunk));
  }

  @Override
  public void cancel(int chunk) {
    ChunkBuilder building = builder;
    if (building != null) {
      building.withdraw(chunk);
    }
    outgoing.add(Frame.cancel(chunk));
  }

  @Override
  public Word next() {
    try {
      return answers.next(connected(), builder);
    } catch (IOException e) {
      throw failed("it sends no more data", e);
    }
  }

  @Override
  public void fetch(int chunk, ByteBuffer target) {
    ChunkBuilder building = builder;
    if (building != null && building.give(chunk, target)) {
      return;
    }
    try {
      PeerAnswers.fill(connected(), target);
    } catch (IOException e) {
      throw failed("no chunk " + chunk, e);
    }
  }

  @Override
  public int reusedBytes() {
    ChunkBuilder building = builder;
    return building == null ? 0 : building.reusedBytes();
  }

  private Wire connected() {
    Wire open = wire;
    if (open == null) {
      throw new IllegalStateException("a chunk is awaited before available");
    }
    return open;
  }

  private SourceException failed(String what, IOException cause) {
    String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
    return new SourceException("%s: %s: %s".formatted(offer.address(), what, reason), cause);
  }

  @Override
  public void close() {
    closed = true;
    outgoing.add(END);
    SocketChannel open = channel;
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        throw failed("cannot close", e);
      }
    }
  }
}
