package io.mycelium.actors.agent;

import io.mycelium.actors.agent.resource.ResourceMonitor;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentPort;
import io.mycelium.actors.registry.ReleaseReader;
import io.mycelium.actors.spore.BasicSporeClient;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The root actor of the node agent, one per JVM. It starts the spore client, the release log
 * reader, the resource monitor and the component manager, and routes messages between them.
 */
public final class NodeAgent {
  /** The commands of the node agent. */
  public sealed interface Command {
    /** A command from a {@code ComponentActor} of this node, for the component manager. */
    record Order(AgentCommand order) implements Command {}

    /** The node has started under this incarnation. */
    record Incarnated(long incarnation) implements Command {}

    /** The node shuts down: running attempts are cancelled, and report no outcome. */
    record Stopping() implements Command {}

    /** The release log was appended to through this node: read it now, up to this head. */
    record ReadReleases(LogHead head) implements Command {}

    /** Changes the facts that this node publishes on its card. */
    record Describe(UnaryOperator<CardFacts> change) implements Command {}
  }

  private record HeadKnown(LogHead head) implements Command {}

  private record CapacityChanged(CardCapacity capacity) implements Command {}

  private record SporesChanged() implements Command {}

  /**
   * The children of the agent. Each function takes a callback into the agent.
   *
   * @param spores the board on which the spore client publishes received cards
   * @param sporeClient the spore client
   * @param reader creates the release log reader, which announces heads
   * @param monitor creates the resource monitor, which reports free capacity
   * @param manager creates the component manager from a supplier of the node's incarnation
   */
  public record Parts(
      SporeBoard spores,
      Behavior<BasicSporeClient.Command> sporeClient,
      Function<Consumer<LogHead>, Behavior<ReleaseReader.Command>> reader,
      Function<Consumer<CardCapacity>, Behavior<ResourceMonitor.Command>> monitor,
      Function<LongSupplier, Behavior<DynamicComponentManager.Message>> manager) {}

  private final ActorContext<Command> context;
  private final SporeBoard board;
  private final AtomicLong incarnation;
  private final ActorRef<BasicSporeClient.Command> spores;
  private final ActorRef<ReleaseReader.Command> reader;
  private final ActorRef<DynamicComponentManager.Message> manager;

  /** The head after an append through this node, which announces it as soon as it is read. */
  private Optional<LogHead> added = Optional.empty();

  private NodeAgent(ActorContext<Command> context, AtomicLong incarnation, Parts parts) {
    ActorRef<Command> self = context.getSelf();
    this.context = context;
    this.board = parts.spores();
    this.incarnation = incarnation;
    this.spores = context.spawn(parts.sporeClient(), "spores");
    this.reader =
        context.spawn(parts.reader().apply(head -> self.tell(new HeadKnown(head))), "releases");
    context.spawn(
        parts.monitor().apply(capacity -> self.tell(new CapacityChanged(capacity))), "resources");
    this.manager = context.spawn(parts.manager().apply(incarnation::get), "components");
  }

  /**
   * Creates the agent of a node.
   *
   * @param incarnation receives the node's current incarnation; 0 until that is known
   */
  public static Behavior<Command> create(AtomicLong incarnation, Parts parts) {
    return Behaviors.setup(
        context -> {
          NodeAgent agent = new NodeAgent(context, incarnation, parts);
          ActorRef<Command> self = context.getSelf();
          SporeBoard.Listening listening =
              parts.spores().listen(() -> self.tell(new SporesChanged()));
          return Behaviors.receive(Command.class)
              .onAnyMessage(agent::receive)
              .onSignal(
                  PostStop.class,
                  signal -> {
                    listening.close();
                    return Behaviors.same();
                  })
              .build();
        });
  }

  /** Adapts the agent to the port that the node's {@code ComponentActor}s use. */
  public static AgentPort hands(NodeId node, AtomicLong incarnation, ActorRef<Command> agent) {
    return new AgentPort() {
      @Override
      public NodeId node() {
        return node;
      }

      @Override
      public long incarnation() {
        return incarnation.get();
      }

      @Override
      public Map<String, String> settings(ComponentId component) {
        return Map.of();
      }

      @Override
      public void tell(AgentCommand order) {
        agent.tell(new Command.Order(order));
      }
    };
  }

  private Behavior<Command> receive(Command command) {
    switch (command) {
      case Command.Order(var order) -> manager.tell(new DynamicComponentManager.Order(order));
      case Command.Incarnated(long started) -> {
        incarnation.accumulateAndGet(started, Math::max);
        spores.tell(new BasicSporeClient.Command.Incarnated(started));
      }
      case Command.Stopping() -> context.stop(manager);
      case Command.Describe(var change) ->
          spores.tell(new BasicSporeClient.Command.Describe(change));
      case Command.ReadReleases(var head) -> {
        added = Optional.of(head);
        reader.tell(new ReleaseReader.Command.Poll());
      }
      case HeadKnown(var head) -> {
        if (added.filter(mine -> mine.size() <= head.size()).isPresent()) {
          added = Optional.empty();
          spores.tell(new BasicSporeClient.Command.Announce(head));
        } else {
          spores.tell(new BasicSporeClient.Command.Describe(facts -> facts.withReleases(head)));
        }
      }
      case CapacityChanged(var capacity) ->
          spores.tell(new BasicSporeClient.Command.Describe(facts -> facts.withCapacity(capacity)));
      case SporesChanged changed ->
          reader.tell(new ReleaseReader.Command.HeadsHeard(board.current().heads()));
    }
    return Behaviors.same();
  }
}
