package io.mycelium.actors.capability;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.queue.CpuLedger;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/** One actor on each node, which tells the others its capabilities and collects theirs. */
public final class CapabilityExchange {
  private static final ServiceKey<Message> KEY = ServiceKey.create(Message.class, "capabilities");

  /** Changes of the claimed processors within this time share one report. */
  private static final Duration CLAIMS_DELAY = Duration.ofMillis(200);

  /** The messages between exchanges. */
  public sealed interface Message extends WireMessage {
    /** Asks for a {@link Report}. */
    record Ask(ActorRef<Message> replyTo) implements Message {}

    /** The capabilities of the sender's node, and its offer. */
    record Report(
        NodeId node, List<Capability> capabilities, ActorRef<Message> from, NodeOffer offer)
        implements Message {}
  }

  private record Listed(List<ActorRef<Message>> exchanges) {}

  private record Tick() {}

  private record ClaimsChanged() {}

  private record ReportDue() {}

  private final ActorRef<Message> self;
  private final Supplier<Message.Report> current;
  private final TimerScheduler<Object> timers;
  private final CapabilityBoard board;
  private final Set<ActorRef<Message>> heard = new HashSet<>();
  private List<ActorRef<Message>> exchanges = List.of();
  private Message.Report own;
  private int turn;

  private CapabilityExchange(
      Supplier<Message.Report> current, CapabilityBoard board, TimerScheduler<Object> timers) {
    this.current = current;
    this.board = board;
    this.timers = timers;
    this.own = current.get();
    this.self = own.from();
    note(own);
  }

  /**
   * The exchange of this node.
   *
   * @param probed the latest probe of this node; must not block
   * @param every how often it looks for a change and repeats unanswered questions
   */
  public static Behavior<Void> create(
      NodeId node,
      Supplier<List<Capability>> probed,
      Supplier<NodeOffer> offers,
      CapabilityBoard board,
      Duration every) {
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
              CpuLedger cpus = CpuLedger.of(context.getSystem());
              ActorRef<Object> mailbox = context.getSelf();
              Supplier<Message.Report> current =
                  () -> {
                    NodeOffer offer = offers.get();
                    cpus.offer(offer.milliCpus(), () -> mailbox.tell(new ClaimsChanged()));
                    return new Message.Report(
                        node, probed.get(), self, offer.claiming(cpus.claimed()));
                  };
              return Behaviors.withTimers(
                  timers -> {
                    timers.startTimerWithFixedDelay(new Tick(), every);
                    return Behaviors.receiveMessage(
                        new CapabilityExchange(current, board, timers)::receive);
                  });
            })
        .unsafeCast();
  }

  private Behavior<Object> receive(Object command) {
    switch (command) {
      case Message.Ask(var replyTo) -> replyTo.tell(own);
      case Message.Report report -> {
        heard.add(report.from());
        note(report);
      }
      case ClaimsChanged() -> {
        if (!timers.isTimerActive(new ReportDue())) {
          timers.startSingleTimer(new ReportDue(), CLAIMS_DELAY);
        }
      }
      case ReportDue() -> reportChange();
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

  private void note(Message.Report report) {
    board.put(report.node(), report.capabilities());
    board.putOffer(report.node(), report.offer());
  }

  private void reportChange() {
    Message.Report now = current.get();
    if (!now.equals(own)) {
      own = now;
      exchanges.forEach(exchange -> exchange.tell(own));
    }
  }

  private void tick() {
    reportChange();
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
