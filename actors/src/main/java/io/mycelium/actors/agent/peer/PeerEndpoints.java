package io.mycelium.actors.agent.peer;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/** Asks the endpoints of other nodes. An answer counts only if it names the node that was asked. */
public final class PeerEndpoints {
  private static final Duration HOLDING_LIMIT = Duration.ofSeconds(2);
  private static final Duration NOTE_LIMIT = Duration.ofSeconds(5);
  private static final Duration INVENTORY_LIMIT = Duration.ofSeconds(10);

  private final NodeActors actors;

  /**
   * The endpoints that a member finds in its cluster.
   *
   * @param home the node that an actor is on, as the cluster knows it
   * @param isArriving whether a node has only just started, so that its endpoints are worth a wait
   */
  public PeerEndpoints(
      ActorSystem<?> system,
      Function<ActorRef<?>, Optional<NodeId>> home,
      Predicate<NodeId> isArriving) {
    this(new RegisteredActors(system, home, isArriving));
  }

  /** The endpoints that are found in another way. */
  public PeerEndpoints(NodeActors actors) {
    this.actors = actors;
  }

  /** The answer of a member's endpoint, with the member's address. */
  record Answer(InetAddress address, PeerEndpoint.Holding holding) {}

  /**
   * Parses an IP address; empty for a host name. Nodes have no host names, and a peer that invents
   * one would control how long its lookup takes.
   */
  static Optional<InetAddress> literal(String host) {
    try {
      return Optional.of(InetAddress.ofLiteral(host));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Looks for the endpoint of a node; nothing if it has none now. */
  CompletionStage<Optional<NodeActors.Found<PeerEndpoint.Command>>> find(NodeId node) {
    return actors.find(PeerEndpoint.keyOf(node), node);
  }

  /**
   * Asks the actor that a node has under this key; fails without one, or without an answer. The
   * limit does not include the wait for a node that has only just started.
   */
  public <C, R> CompletionStage<R> ask(
      ServiceKey<C> key, NodeId node, Function<ActorRef<R>, C> question, Duration limit) {
    return actors.await(key, node).thenCompose(found -> found.orElseThrow().ask(question, limit));
  }

  /** A node's holding of a bundle; empty if it has no endpoint, or answers as another node. */
  CompletionStage<Optional<Answer>> holdingOf(NodeId node, Digest root) {
    return find(node)
        .thenCompose(
            found ->
                found.isEmpty()
                    ? CompletableFuture.completedStage(Optional.<Answer>empty())
                    : found
                        .get()
                        .<PeerEndpoint.Holding>ask(
                            replyTo -> new PeerEndpoint.Command.AskHolding(root, replyTo),
                            HOLDING_LIMIT)
                        .thenApply(
                            holding ->
                                Optional.of(new Answer(found.get().address(), holding))
                                    .filter(_ -> node.equals(holding.node()))));
  }

  /** A node's signed delivery note for the chunk; fails without a timely answer. */
  CompletionStage<PeerEndpoint.Noted> noteOf(NodeId node, Digest root, int chunk) {
    return ask(
        PeerEndpoint.keyOf(node),
        node,
        replyTo -> new PeerEndpoint.Command.AskNote(root, chunk, replyTo),
        NOTE_LIMIT);
  }

  /** The bundles that a node has; fails without a timely answer. */
  public CompletionStage<PeerEndpoint.Inventory> inventoryOf(NodeId node) {
    return ask(
        PeerEndpoint.keyOf(node), node, PeerEndpoint.Command.AskInventory::new, INVENTORY_LIMIT);
  }
}
