package io.mycelium.actors.capability;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/** One actor on each node, which tells the others its capabilities and collects theirs. */
public final class CapabilityExchange {
  private static final ServiceKey<Message> KEY = ServiceKey.create(Message.class, "capabilities");

  /** What exchanges send to each other. */
  public sealed interface Message extends WireMessage {
    /** Asks for a {@link Report}. */
    record Ask(ActorRef<Message> replyTo) implements Message {}

    /** The capabilities of the sender's node. */
    record Report(NodeId node, List<Capability> capabilities, ActorRef<Message> from)
        implements Message {}
  }

  private record Listed(List<ActorRef<Message>> exchanges) {}

  private record Tick() {}

  private final ActorRef<Message> self;
  private final Supplier<List<Capability>> probed;
  private final CapabilityBoard board;
  private final Set<ActorRef<Message>> heard = new HashSet<>();
  private List<ActorRef<Message>> exchanges = List.of();
  private Message.Report own;
  private int turn;

  private CapabilityExchange(
      NodeId node,
      Supplier<List<Capability>> probed,
      CapabilityBoard board,
      ActorRef<Message> self) {
    this.self = self;
    this.probed = probed;
    this.board = board;
    this.own = new Message.Report(node, probed.get(), self);
    board.put(node, own.capabilities());
  }

  /**
   * The exchange of this node.
   *
   * @param probed the latest probe of this node; must not block
   * @param every how often it looks for a change and repeats unanswered questions
   */
  public static Behavior<Void> create(
      NodeId node, Supplier<List<Capability>> probed, CapabilityBoard board, Duration every) {
    return Behaviors.<Object>setup(
            context -> {
              // Not an adapter: the receptionist fails if one reference registers and subscribes.
              ActorRef<Message> self = context.getSelf().narrow();
              ActorRef<Receptionist.Listing> listings =
                  context.messageAdapter(
                      Receptionist.Listing.class,
                      listing -> new Listed(List.copyOf(listing.getServiceInstances(KEY))));
              context.getSystem().receptionist().tell(Receptionist.register(KEY, self));
              context.getSystem().receptionist().tell(Receptionist.subscribe(KEY, listings));
              CapabilityExchange exchange = new CapabilityExchange(node, probed, board, self);
              return Behaviors.withTimers(
                  timers -> {
                    timers.startTimerWithFixedDelay(new Tick(), every);
                    return Behaviors.receiveMessage(exchange::receive);
                  });
            })
        .unsafeCast();
  }

  private Behavior<Object> receive(Object command) {
    switch (command) {
      case Message.Ask(var replyTo) -> replyTo.tell(own);
      case Message.Report(var node, var capabilities, var from) -> {
        heard.add(from);
        board.put(node, capabilities);
      }
      case Listed(var listed) -> {
        exchanges = listed;
        heard.retainAll(Set.copyOf(listed));
        askUnheard();
      }
      case Tick() -> tick();
      default -> throw new IllegalStateException("unexpected message " + command);
    }
    return Behaviors.same();
  }

  private void tick() {
    List<Capability> now = probed.get();
    if (!now.equals(own.capabilities())) {
      own = new Message.Report(own.node(), now, self);
      exchanges.forEach(exchange -> exchange.tell(own));
    }
    if (!exchanges.isEmpty()) {
      // The report of a change can be lost, so one node after the other is asked again.
      turn = (turn + 1) % exchanges.size();
      heard.remove(exchanges.get(turn));
    }
    askUnheard();
  }

  private void askUnheard() {
    exchanges.stream()
        .filter(exchange -> !heard.contains(exchange))
        .forEach(exchange -> exchange.tell(new Message.Ask(self)));
  }
}
