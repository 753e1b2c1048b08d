package io.mycelium.distribution.peer;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.CacheException;
import io.mycelium.distribution.cache.SharedContent;
import io.mycelium.distribution.peer.PeerRequests.Order;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Serves one client: ticket, map, chunks. */
final class PeerConnection implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);

  /** The state and ports that all connections of a server share. */
  record Environment(
      TicketBook tickets,
      Function<Digest, Optional<SharedContent>> content,
      SendingRate rate,
      PieceListService outlines,
      UploadSlots guests,
      PeerServerSettings settings,
      LongSupplier nanos,
      Consumer<PeerConnection> onClose,
      Supplier<@Nullable NodeChannels> channels) {}

  private final SocketChannel channel;
  private final InetAddress remote;
  private final Environment environment;
  private final PeerLimits limits;
  private volatile long deadlineNanos;
  private volatile boolean stranger = true;
  private volatile boolean handedOver;

  /** Whether the server has closed the connection, so that its end is expected. */
  private volatile boolean ended;

  /** Whether the connection's upload slot was given to another client. */
  private volatile boolean givesWay;

  private volatile @Nullable PeerRequests requests;

  PeerConnection(SocketChannel channel, InetAddress remote, Environment environment) {
    this.channel = channel;
    this.remote = remote;
    this.environment = environment;
    this.limits = environment.settings().limits();
    allow(limits.helloTimeout());
  }

  InetAddress remote() {
    return remote;
  }

  /** Whether the client has not been admitted yet; it may never send anything. */
  boolean isStranger() {
    return stranger;
  }

  /** Whether the connection has become a channel of an authenticated node. */
  boolean isHandedOver() {
    return handedOver;
  }

  boolean isOverdue(long now) {
    return now - deadlineNanos > 0;
  }

  /** Sets the deadline, unless the connection is giving up its upload slot. */
  private synchronized void allow(Duration time) {
    if (!givesWay) {
      deadlineNanos = environment.nanos().getAsLong() + time.toNanos();
    }
  }

  /**
   * Ends the connection after the current answer, and tells the client that its upload slot is
   * gone. Both must finish within the timeout of one answer. Any thread may call this.
   */
  synchronized void giveWay() {
    allow(limits.sendTimeout());
    givesWay = true;
    PeerRequests open = requests;
    if (open != null) {
      // Wakes the sending thread if it waits for an order.
      open.announce();
    }
  }

  /** Ends the connection from any thread. */
  void end() {
    ended = true;
    close();
  }

  private void close() {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.debug("closing the connection to {}: {}", remote, e.toString());
    }
  }

  @Override
  public void run() {
    try {
      Wire wire = environment.settings().transport().server(channel);
      ByteBuffer hello = Frame.readFully(wire, ByteBuffer.allocate(Hello.BYTES));
      NodeChannels others = environment.channels().get();
      handedOver = others != null && others.accept(hello, wire, channel);
      if (!handedOver) {
        try (wire) {
          serve(wire, hello);
        }
      }
    } catch (EOFException | ClosedChannelException e) {
      LOG.debug("{} left: {}", remote, e.toString());
    } catch (IOException | CacheException e) {
      LOG.atLevel(ended ? Level.DEBUG : Level.INFO)
          .log("the connection to {} ended: {}", remote, e.toString());
    } finally {
      if (!handedOver) {
        close();
      }
      environment.onClose().accept(this);
    }
  }

  private void serve(Wire wire, ByteBuffer first) throws IOException {
    try {
      Hello hello = Hello.decode(first);
      checkTicket(wire, hello);
      serve(wire, hello);
    } catch (ProtocolException e) {
      LOG.info("refused {}: {}", remote, e.getMessage());
      sayLast(wire, Frame.error(String.valueOf(e.getMessage())));
    }
  }

  private void serve(Wire wire, Hello hello) throws IOException {
    try (SharedContent content =
        environment
            .content()
            .apply(hello.root())
            .orElseThrow(() -> new ProtocolException("the bundle is not here any more"))) {
      UploadSlots.Guest guest = new UploadSlots.Guest(hello.asker(), hello.root());
      boolean whole = content.present().isComplete();
      if (!environment.guests().enter(guest, hello.rateClass(), whole, this)) {
        sayLast(wire, Frame.busy());
        return;
      }
      stranger = false;
      try {
        serveRequests(wire, content, hello);
      } finally {
        environment.guests().leave(guest, this);
      }
    }
  }

  private void sayLast(Wire wire, ByteBuffer frame) throws IOException {
    allow(limits.helloTimeout());
    wire.write(frame);
    wire.endOutput();
    // Closing with unread input would reset the connection, and the client would miss the reason.
    ByteBuffer unread = ByteBuffer.allocate(Hello.BYTES);
    while (wire.read(unread.clear()) >= 0) {
      LOG.trace("{} is not heard any more", remote);
    }
  }

  private void checkTicket(Wire wire, Hello hello) throws IOException {
    Optional<NodeId> proven = wire.provenPeer();
    if (proven.isPresent() && !proven.get().equals(hello.asker())) {
      throw new ProtocolException("the requester is not the node that the transport authenticated");
    }
    TicketBook.Answer answer =
        environment.tickets().redeem(hello.ticket(), hello.root(), hello.asker());
    String refusal =
        switch (answer) {
          case ADMITTED -> "";
          case UNKNOWN -> "the ticket is unknown";
          case USED -> "the ticket was used before";
          case EXPIRED -> "the ticket has expired";
          case OTHER_ROOT -> "the ticket is for another bundle";
          case OTHER_ASKER -> "the ticket was given to another node";
        };
    if (!refusal.isEmpty()) {
      throw new ProtocolException(refusal);
    }
    // Checked again, because the transport may now have proved the client's identity.
    requireAccess(hello);
  }

  /**
   * Checked before each answer, since access may have changed or the node may have been revoked.
   */
  private void requireAccess(Hello hello) throws ProtocolException {
    Optional<String> barred = environment.settings().access().refusal(hello.root(), hello.asker());
    if (barred.isPresent()) {
      throw new ProtocolException(barred.get());
    }
  }

  private void serveRequests(Wire wire, SharedContent content, Hello hello) throws IOException {
    int chunks = content.layout().chunkCount();
    PeerRequests open =
        new PeerRequests(
            wire,
            environment.nanos(),
            limits.maxAhead(),
            (long) limits.maxAsksPerChunk() * Math.max(16, chunks));
    requests = open;
    // Before the map is made, so that no chunk comes between the two.
    content.onGrowth(open::announce);
    ChunkSet told = content.present();
    allow(limits.sendTimeout());
    wire.write(Frame.map(told));
    environment.settings().start("peer-requests-" + remote.getHostAddress(), open);
    ChunkSender sender =
        new ChunkSender(wire, content, hello.rateClass(), environment, this::allow);
    while (!givesWay) {
      allow(limits.idleTimeout());
      switch (nextOf(open)) {
        case Order.Ask ask -> {
          requireAccess(hello);
          sender.answer(ask);
        }
        case Order.Announce() -> told = sendNews(wire, content, told);
        case Order.Refuse(String reason) -> throw new ProtocolException(reason);
        case Order.Leave() -> {
          return;
        }
      }
    }
    sayGivenAway(wire, open);
  }

  private static void sayGivenAway(Wire wire, PeerRequests requests) throws IOException {
    wire.write(Frame.busy());
    wire.endOutput();
    // Closing with unread input would reset the connection, and the client would miss the message.
    Order unheard = nextOf(requests);
    while (unheard instanceof Order.Ask || unheard instanceof Order.Announce) {
      unheard = nextOf(requests);
    }
  }

  private static Order nextOf(PeerRequests requests) throws IOException {
    try {
      return requests.next();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private ChunkSet sendNews(Wire wire, SharedContent content, ChunkSet told) throws IOException {
    ChunkSet present = content.present();
    int[] news = present.without(told).stream().toArray();
    allow(limits.sendTimeout());
    for (int from = 0; from < news.length; from += Frame.MAX_NEWS) {
      int to = Math.min(news.length, from + Frame.MAX_NEWS);
      wire.write(Frame.have(Arrays.copyOfRange(news, from, to)));
    }
    return present;
  }
}
