package io.mycelium.distribution.peer;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.source.SourceSession;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/** A peer as a source. It can be used for one session, because its ticket is good for one. */
public final class P2PClient implements Source {
  /**
   * A peer that was found and has given a ticket.
   *
   * @param node the peer
   * @param kind whether the peer is in this node's zone
   * @param address its data port
   * @param ticket the ticket that the peer issued on the control session
   * @param describes whether the peer serves piece lists and parts of chunks
   */
  public record Offer(
      NodeId node, SourceKind kind, InetSocketAddress address, Ticket ticket, boolean describes) {
    /** The offer of a peer in the same zone that runs this version. */
    public Offer(NodeId node, InetSocketAddress address, Ticket ticket) {
      this(node, SourceKind.PEER, address, ticket, true);
    }
  }

  private static final String PREFIX = "peer:";

  private final Offer offer;
  private final NodeId self;
  private final RateClass rateClass;
  private final Transport transport;
  private final Duration connectTimeout;

  /**
   * A source over one peer.
   *
   * @param self the node that asks, to which the ticket was given
   * @param rateClass how urgent the download is
   */
  public P2PClient(
      Offer offer, NodeId self, RateClass rateClass, Transport transport, Duration connectTimeout) {
    this.offer = offer;
    this.self = self;
    this.rateClass = rateClass;
    this.transport = transport;
    this.connectTimeout = connectTimeout;
  }

  /** The source id that stands for a node in reports. */
  public static SourceId sourceId(NodeId node) {
    return new SourceId(PREFIX + node);
  }

  /** The node that a source id stands for; nothing if it stands for no node. */
  public static Optional<NodeId> nodeOf(SourceId source) {
    return source.value().startsWith(PREFIX)
        ? Optional.of(new NodeId(source.value().substring(PREFIX.length())))
        : Optional.empty();
  }

  @Override
  public SourceId id() {
    return sourceId(offer.node());
  }

  @Override
  public SourceKind kind() {
    return offer.kind();
  }

  @Override
  public SourceSession session(ContentLayout layout) {
    Hello hello = new Hello(offer.ticket(), self, layout.root(), rateClass);
    return new PeerSession(offer, hello, layout, transport, connectTimeout);
  }
}
