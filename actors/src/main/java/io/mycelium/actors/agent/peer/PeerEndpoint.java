package io.mycelium.actors.agent.peer;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.peer.Ticket;
import io.mycelium.distribution.peer.TicketBook;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * The actor that answers peers' requests for bundles. Requests arrive on the authenticated control
 * plane; an offer carries a single-use data plane ticket for that bundle and that requester.
 */
public final class PeerEndpoint {
  /** The requests of peers. */
  public sealed interface Command extends WireMessage {
    /** Asks whether this node holds any of the bundle and will serve the requester's node. */
    record AskHolding(Digest root, ActorRef<Holding> replyTo) implements Command {}

    /** Like {@link AskHolding}, from a gateway on behalf of one of its workers. */
    record AskHoldingFor(NodeId worker, Digest root, ActorRef<Holding> replyTo)
        implements Command {}

    /** Asks for a signed delivery note for a chunk that arrived corrupt. */
    record AskNote(Digest root, int chunk, ActorRef<Noted> replyTo) implements Command {}

    /** Asks for the list of this node's complete bundles. */
    record AskInventory(ActorRef<Inventory> replyTo) implements Command {}
  }

  /** The replies to {@link Command.AskHolding}. */
  public sealed interface Holding extends WireMessage {
    /** The replying node, by its own claim. */
    NodeId node();

    /**
     * The requester may download the bundle; the data plane lists the available chunks.
     *
     * @param whole whether the node has the whole bundle; if not, it is downloading it too
     * @param complaints the node's complaints about peers that the requester may ask next
     * @param seekers the other nodes that have recently asked for the bundle
     * @param describes whether the data plane can describe a chunk's parts
     */
    record Offered(
        NodeId node,
        String host,
        int dataPort,
        Ticket ticket,
        boolean whole,
        List<byte[]> complaints,
        List<NodeId> seekers,
        boolean describes)
        implements Holding {
      /** Validates the address and copies the lists. */
      public Offered {
        var _ = new Address(node, host, dataPort);
        complaints = List.copyOf(complaints);
        seekers = List.copyOf(seekers);
      }
    }

    /**
     * The node holds no part of the bundle.
     *
     * @param seekers the other nodes that have recently asked for the bundle
     */
    record NotHeld(NodeId node, List<NodeId> seekers) implements Holding {
      /** Copies the list. */
      public NotHeld {
        seekers = List.copyOf(seekers);
      }
    }

    /** The node will not serve this requester, or not now; the reason is human-readable. */
    record Refused(NodeId node, String reason) implements Holding {}
  }

  /** A signed delivery note; no bytes when there is none. */
  public record Noted(byte[] note) implements WireMessage {}

  /**
   * All complete bundles of a node.
   *
   * @param heads the first 8 bytes of each root, as a number
   */
  public record Inventory(Set<Long> heads) implements WireMessage {
    /** Copies the set. */
    public Inventory {
      heads = Set.copyOf(heads);
    }

    /** The inventory of a node that holds these bundles. */
    public static Inventory of(Set<Digest> roots) {
      return new Inventory(roots.stream().map(Inventory::head).collect(Collectors.toSet()));
    }

    /** Whether the node has all of this bundle. */
    public boolean has(Digest root) {
      return heads.contains(head(root));
    }

    private static long head(Digest root) {
      return ByteBuffer.wrap(root.bytes()).getLong();
    }
  }

  /**
   * The address of a node's data plane.
   *
   * @param node the node's id
   * @param host an IP address, never a host name
   * @param dataPort the port of the data plane
   */
  public record Address(NodeId node, String host, int dataPort) {
    private static final int MAX_PORT = 65_535;

    /** Rejects an invalid host or port, since the address may come from a peer. */
    public Address {
      Objects.requireNonNull(node, "node");
      int length = Objects.requireNonNull(host, "host").length();
      if (length < 1 || length > CardFacts.MAX_ADDRESS_LENGTH) {
        throw new IllegalArgumentException(
            "the host of a data plane has %d characters, allowed are 1 to %d"
                .formatted(length, CardFacts.MAX_ADDRESS_LENGTH));
      }
      if (PeerEndpoints.literal(host).isEmpty()) {
        throw new IllegalArgumentException(
            ("the host of a data plane is '%s', which is not an IP address; host names are"
                    + " not resolved")
                .formatted(host));
      }
      if (dataPort < 1 || dataPort > MAX_PORT) {
        throw new IllegalArgumentException(
            "port %d of a data plane is not in 1 to %d".formatted(dataPort, MAX_PORT));
      }
    }
  }

  /**
   * The collaborators of the endpoint.
   *
   * @param shares how much of a bundle this node can serve; must return quickly
   * @param complete the roots of this node's complete bundles; must return quickly
   * @param access decides which node may download which bundle
   * @param home finds the node of an actor, so that a requester never names itself
   * @param reputation this node's complaints about other peers
   * @param seekers the recent requesters of each bundle
   */
  public record Terms(
      Function<Digest, Share> shares,
      Supplier<Set<Digest>> complete,
      BundleAccess access,
      Function<ActorRef<?>, Optional<NodeId>> home,
      PeerReputation reputation,
      RecentRequesters seekers) {}

  /** How much of a bundle a node can serve. */
  public enum Share {
    /** The node has no part of the bundle. */
    NOTHING,
    /** The node is downloading the bundle and can serve the chunks it has. */
    PART,
    /** The node has the whole bundle. */
    WHOLE
  }

  private PeerEndpoint() {}

  /** The receptionist key of a node's endpoint. */
  public static ServiceKey<Command> keyOf(NodeId node) {
    return ServiceKey.create(Command.class, "peer-door-" + node);
  }

  /** Creates this node's endpoint; {@code notes} signs its delivery notes. */
  public static Behavior<Command> create(
      Address address, TicketBook tickets, Terms terms, DeliveryNotes notes) {
    return Behaviors.setup(
        context -> {
          context
              .getSystem()
              .receptionist()
              .tell(Receptionist.register(keyOf(address.node()), context.getSelf()));
          return Behaviors.receiveMessage(
              command -> {
                switch (command) {
                  case Command.AskHolding(Digest root, ActorRef<Holding> replyTo) ->
                      replyTo.tell(
                          terms
                              .home()
                              .apply(replyTo)
                              .map(
                                  asker ->
                                      answer(address, tickets, terms, new Asked(root, asker, true)))
                              .orElse(
                                  new Holding.Refused(
                                      address.node(), "the requesting node is unknown")));
                  case Command.AskHoldingFor(NodeId worker, Digest root, var replyTo) ->
                      replyTo.tell(answer(address, tickets, terms, new Asked(root, worker, false)));
                  case Command.AskNote(Digest root, int chunk, ActorRef<Noted> replyTo) ->
                      notes.of(root, chunk).thenAccept(note -> replyTo.tell(new Noted(note)));
                  case Command.AskInventory(ActorRef<Inventory> replyTo) ->
                      replyTo.tell(Inventory.of(terms.complete().get()));
                }
                return Behaviors.same();
              });
        });
  }

  /** A request; only an asker that serves others is named to them. */
  private record Asked(Digest root, NodeId asker, boolean serves) {}

  private static Holding answer(Address address, TicketBook tickets, Terms terms, Asked asked) {
    Digest root = asked.root();
    NodeId asker = asked.asker();
    Optional<String> refusal = terms.access().refusal(root, asker);
    if (refusal.isPresent()) {
      return new Holding.Refused(address.node(), refusal.get());
    }
    List<NodeId> seekers = terms.seekers().besides(root, asker);
    if (asked.serves()) {
      terms.seekers().met(root, asker);
    }
    Share share = terms.shares().apply(root);
    if (share == Share.NOTHING) {
      return new Holding.NotHeld(address.node(), seekers);
    }
    try {
      Ticket ticket = tickets.mint(root, asker);
      return new Holding.Offered(
          address.node(),
          address.host(),
          address.dataPort(),
          ticket,
          share == Share.WHOLE,
          terms.reputation().complaints(),
          seekers,
          true);
    } catch (IllegalStateException e) {
      return new Holding.Refused(address.node(), String.valueOf(e.getMessage()));
    }
  }
}
