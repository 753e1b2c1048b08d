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
 * Where peers ask this node for a bundle. The question comes over the authenticated control plane;
 * the answer carries a ticket that opens the data plane once, for that bundle and that asker.
 */
public final class PeerEndpoint {
  /** What a peer may ask. */
  public sealed interface Command extends WireMessage {
    /** Does this node hold some of the bundle, and may the node have it that the answer goes to? */
    record AskHolding(Digest root, ActorRef<Holding> replyTo) implements Command {}

    /** What does this node send as that chunk? It came wrong. */
    record AskNote(Digest root, int chunk, ActorRef<Noted> replyTo) implements Command {}

    /** Which bundles does this node have? */
    record AskInventory(ActorRef<Inventory> replyTo) implements Command {}
  }

  /** What the door answers. */
  public sealed interface Holding extends WireMessage {
    /** Who says that he answers. */
    NodeId node();

    /**
     * Come and get it; the data plane says which chunks are here.
     *
     * @param whole whether all of it is here; if not, the node is fetching it too
     * @param complaints what the node says against others that the asker may be about to ask
     * @param seekers who else has asked for it lately
     * @param describes whether the data plane says what chunks are made of; not with an older build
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
      /** Refuses what is no address, and copies the lists. */
      public Offered {
        var _ = new Address(node, host, dataPort);
        complaints = List.copyOf(complaints);
        // Nodes of an older build do not say it.
        seekers = List.copyOf(Objects.requireNonNullElse(seekers, List.of()));
      }
    }

    /**
     * Nothing of it is here.
     *
     * @param seekers who else has asked for it lately
     */
    record NotHeld(NodeId node, List<NodeId> seekers) implements Holding {
      /** Copies the list. */
      public NotHeld {
        seekers = List.copyOf(Objects.requireNonNullElse(seekers, List.of()));
      }
    }

    /** Not now, or not to this asker; the reason is for people. */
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

    /** That of a node with these bundles. */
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
   * Where this node's data plane is.
   *
   * @param node its id
   * @param host its IP address; no name
   * @param dataPort its port
   */
  public record Address(NodeId node, String host, int dataPort) {
    private static final int MAX_PORT = 65_535;

    /** Refuses what nobody can connect to; it may come from a peer. */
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
   * What the door goes by.
   *
   * @param shares what of a bundle can be given away; must be quick
   * @param complete the bundles of which all is here; must be quick
   * @param access who may have which bundle
   * @param home the node that an actor is on; whoever asks does not say it himself
   * @param reputation what this node says against others
   * @param seekers remembers who asks
   */
  public record Terms(
      Function<Digest, Share> shares,
      Supplier<Set<Digest>> complete,
      BundleAccess access,
      Function<ActorRef<?>, Optional<NodeId>> home,
      PeerReputation reputation,
      RecentRequesters seekers) {}

  /** How much of a bundle a node can give away. */
  public enum Share {
    /** Nothing of it is here. */
    NOTHING,
    /** It is on its way, and what has come can be had. */
    PART,
    /** All of it is here. */
    WHOLE
  }

  private PeerEndpoint() {}

  /** Under which the door of a node is found. */
  public static ServiceKey<Command> keyOf(NodeId node) {
    return ServiceKey.create(Command.class, "peer-door-" + node);
  }

  /** The door of this node; {@code notes} is what it signs of itself. */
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
                              .map(asker -> answer(address, tickets, terms, root, asker))
                              .orElse(
                                  new Holding.Refused(
                                      address.node(), "the requesting node is unknown")));
                  case Command.AskNote(Digest root, int chunk, ActorRef<Noted> replyTo) ->
                      notes.of(root, chunk).thenAccept(note -> replyTo.tell(new Noted(note)));
                  case Command.AskInventory(ActorRef<Inventory> replyTo) ->
                      replyTo.tell(Inventory.of(terms.complete().get()));
                }
                return Behaviors.same();
              });
        });
  }

  private static Holding answer(
      Address address, TicketBook tickets, Terms terms, Digest root, NodeId asker) {
    Optional<String> refusal = terms.access().refusal(root, asker);
    if (refusal.isPresent()) {
      return new Holding.Refused(address.node(), refusal.get());
    }
    List<NodeId> seekers = terms.seekers().besides(root, asker);
    terms.seekers().met(root, asker);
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
