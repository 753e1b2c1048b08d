package io.mycelium.actors.agent.peer;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * The doors of other nodes, as this one finds and asks them. Any member can register a door under
 * the name of another, and say that it is another when it answers: only a door that is on the node,
 * and answers as that node, counts.
 */
public final class PeerEndpoints {
  private static final Duration FIND_LIMIT = Duration.ofSeconds(1);
  private static final Duration HOLDING_LIMIT = Duration.ofSeconds(2);
  private static final Duration NOTE_LIMIT = Duration.ofSeconds(5);
  private static final Duration INVENTORY_LIMIT = Duration.ofSeconds(10);

  private final ActorSystem<?> system;
  private final Function<ActorRef<?>, Optional<NodeId>> home;

  /**
   * The doors that can be found from a system.
   *
   * @param home the node that an actor is on, as the cluster knows it
   */
  public PeerEndpoints(ActorSystem<?> system, Function<ActorRef<?>, Optional<NodeId>> home) {
    this.system = system;
    this.home = home;
  }

  /** What the door of a node has answered. */
  record Answer(ActorRef<PeerEndpoint.Command> door, PeerEndpoint.Holding holding) {
    /**
     * The address of the member that has answered, which is not for it to say; that of this machine
     * if it has none.
     */
    InetAddress address() {
      return door.path()
          .address()
          .getHost()
          .flatMap(PeerEndpoints::literal)
          .orElseGet(InetAddress::getLoopbackAddress);
    }
  }

  /**
   * An IP address as it is written; nothing for a name. Nodes have none, and whoever makes one up
   * also says how long it takes to look it up.
   */
  static Optional<InetAddress> literal(String host) {
    try {
      return Optional.of(InetAddress.ofLiteral(host));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Looks for the door of a node; nothing if it has none now. */
  CompletionStage<Optional<ActorRef<PeerEndpoint.Command>>> find(NodeId node) {
    return find(PeerEndpoint.keyOf(node), node);
  }

  /** Asks the actor that a node has under this key; fails without one, or without an answer. */
  public <C, R> CompletionStage<R> ask(
      ServiceKey<C> key, NodeId node, Function<ActorRef<R>, C> question, Duration limit) {
    return find(key, node)
        .thenCompose(
            found ->
                AskPattern.<C, R>ask(
                    found.orElseThrow(), question::apply, limit, system.scheduler()));
  }

  private <C> CompletionStage<Optional<ActorRef<C>>> find(ServiceKey<C> key, NodeId node) {
    CompletionStage<Receptionist.Listing> listing =
        AskPattern.ask(
            system.receptionist(),
            replyTo -> Receptionist.find(key, replyTo),
            FIND_LIMIT,
            system.scheduler());
    return listing.thenApply(
        found ->
            found.getServiceInstances(key).stream()
                .filter(door -> home.apply(door).filter(node::equals).isPresent())
                .findFirst());
  }

  /** What a node has of a bundle; nothing if it has no door, or says that it is another node. */
  CompletionStage<Optional<Answer>> holdingOf(NodeId node, Digest root) {
    return find(node)
        .thenCompose(
            door ->
                door.isEmpty()
                    ? CompletableFuture.completedStage(Optional.<Answer>empty())
                    : holdingOf(door.get(), root)
                        .thenApply(
                            holding ->
                                Optional.of(new Answer(door.get(), holding))
                                    .filter(answer -> node.equals(answer.holding().node()))));
  }

  private CompletionStage<PeerEndpoint.Holding> holdingOf(
      ActorRef<PeerEndpoint.Command> door, Digest root) {
    return ask(door, replyTo -> new PeerEndpoint.Command.AskHolding(root, replyTo), HOLDING_LIMIT);
  }

  /** What a node signs for that chunk; fails if it does not say so in time. */
  CompletionStage<PeerEndpoint.Noted> noteOf(NodeId node, Digest root, int chunk) {
    return ask(
        PeerEndpoint.keyOf(node),
        node,
        replyTo -> new PeerEndpoint.Command.AskNote(root, chunk, replyTo),
        NOTE_LIMIT);
  }

  /** Which bundles a node has; fails if it does not say so in time. */
  public CompletionStage<PeerEndpoint.Inventory> inventoryOf(NodeId node) {
    return ask(
        PeerEndpoint.keyOf(node), node, PeerEndpoint.Command.AskInventory::new, INVENTORY_LIMIT);
  }

  private <R> CompletionStage<R> ask(
      ActorRef<PeerEndpoint.Command> door,
      Function<ActorRef<R>, PeerEndpoint.Command> question,
      Duration limit) {
    return AskPattern.ask(door, question::apply, limit, system.scheduler());
  }
}
