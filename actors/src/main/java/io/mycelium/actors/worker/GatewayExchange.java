package io.mycelium.actors.worker;

import io.mycelium.actors.capability.CapabilityBoard;
import io.mycelium.actors.fleet.Membership.ClusterMember;
import io.mycelium.actors.spore.CardCodec;
import io.mycelium.actors.spore.CardRefusedException;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.worker.GatewayMessage.Report;
import io.mycelium.api.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * One actor on each member, which tells the others about its workers' sessions and collects theirs.
 * On the supervisor's member it also runs the {@link LossRounds}.
 */
public final class GatewayExchange {
  private static final ServiceKey<GatewayMessage> KEY =
      ServiceKey.create(GatewayMessage.class, "gateways");

  /** Changes within this time share one message, and one update of the board. */
  private static final Duration BATCH_DELAY = Duration.ofMillis(50);

  private static final Duration TICK = Duration.ofSeconds(1);

  /** A report can be lost, so each is repeated once in so many ticks. */
  private static final int REPEAT_TICKS = 20;

  /** An announcement can be lost too, so it is repeated after each of so many ticks. */
  private static final int ANNOUNCEMENT_REPEATS = 3;

  private static final int MAX_REPORTS_PER_MESSAGE = 24;

  /** The sessions of this member. No method may block. */
  public interface Sessions {
    /** Sends a frame, unless its session has ended. */
    void deliver(GatewayMessage.Deliver message);

    /** Passes a request on, and the answer back. */
    void relay(GatewayMessage.Relay message);

    /** Asks the worker's entity for its standing, if the worker has a session. */
    void checkStanding(NodeId worker);
  }

  /**
   * The collaborators of the exchange.
   *
   * @param members the processes in the cluster that can be gateways, reachable or not
   * @param lost is told each lost worker with its incarnation, perhaps repeatedly
   */
  public record Ports(
      ClusterMember self,
      Supplier<Set<ClusterMember>> members,
      WorkerBoard board,
      CapabilityBoard capabilities,
      LeaseGrants grants,
      Sessions sessions,
      BiConsumer<NodeId, Long> lost,
      LongSupplier nanos) {}

  /** From a session of this member: the worker's verified card, and the report that holds it. */
  public record Changed(NodeCard card, Report report) {}

  /** From the supervisor, each second: the incarnations of the workers that it holds present. */
  public record Present(Map<NodeId, Long> incarnations) {}

  /** This worker was removed from the fleet, and has had no session for longer than its lease. */
  public record Removed(NodeId worker) {}

  /** From a node's entity on this member, for all gateways: the board may lag behind a session. */
  public record Announce(NodeId worker) {}

  /** The exchanges of the reachable members, this one included. */
  public record Listed(Set<ActorRef<GatewayMessage>> gateways) {}

  /** Makes an exchange known to the others, and tells it each {@link Listed}. */
  @FunctionalInterface
  public interface Directory {
    /** Called once, by the exchange that has this context. */
    void join(ActorContext<Object> exchange);
  }

  private record Tick() {}

  private record BatchDue() {}

  private record RepeatDue(NodeId worker, int left) {}

  private final Ports ports;
  private final ActorContext<Object> context;
  private final ActorRef<GatewayMessage> self;
  private final TimerScheduler<Object> timers;
  private final HeardWorkers heard;
  private final LossRounds losses;
  private final Map<NodeId, Report> own = new HashMap<>();
  private final Map<NodeId, Report> unsent = new HashMap<>();

  /** Verified cards by their bytes, so that a repeated report costs no signature check. */
  private final Map<ByteBuffer, NodeCard> verified = new HashMap<>();

  private Set<ActorRef<GatewayMessage>> gateways;
  private long ticks;

  private GatewayExchange(
      Ports ports,
      Directory directory,
      ActorContext<Object> context,
      TimerScheduler<Object> timers) {
    this.ports = ports;
    this.context = context;
    this.self = context.getSelf().narrow();
    this.timers = timers;
    this.heard = new HeardWorkers(ports.grants().silence(), ports.capabilities());
    this.losses = new LossRounds(ports.grants());
    this.gateways = Set.of(self);
    directory.join(context);
  }

  private static void joinReceptionist(ActorContext<Object> context) {
    ActorRef<Receptionist.Listing> listings =
        context.messageAdapter(
            Receptionist.Listing.class,
            listing -> new Listed(Set.copyOf(listing.getServiceInstances(KEY))));
    context.getSystem().receptionist().tell(Receptionist.register(KEY, context.getSelf().narrow()));
    context.getSystem().receptionist().tell(Receptionist.subscribe(KEY, listings));
  }

  /** The exchange of this member; it takes the public records of this class. */
  public static Behavior<Object> create(Ports ports) {
    return create(ports, GatewayExchange::joinReceptionist);
  }

  /** The exchange with another directory than the cluster's receptionist. */
  public static Behavior<Object> create(Ports ports, Directory directory) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    Behaviors.receiveMessage(
                        new GatewayExchange(ports, directory, context, timers)::receive)));
  }

  private Behavior<Object> receive(Object message) {
    switch (message) {
      case GatewayMessage remote -> fromMember(remote);
      case Changed(NodeCard card, Report report) -> {
        if (heard.take(card, report, self)) {
          own.put(card.node(), report);
          unsent.put(card.node(), report);
          showSoon();
        }
      }
      case Present(var incarnations) -> beginRound(incarnations);
      case Announce(NodeId worker) -> announce(worker, ANNOUNCEMENT_REPEATS);
      case RepeatDue(NodeId worker, int left) -> announce(worker, left);
      case Removed(NodeId worker) -> {
        heard.forget(worker);
        own.remove(worker);
        ports.capabilities().remove(worker);

        showSoon();
      }
      case Listed(var listed) -> {
        listed.stream()
            .filter(each -> !gateways.contains(each))
            .forEach(each -> send(each, own.values()));
        gateways = listed;
        show();
      }
      case BatchDue() -> {
        gateways.forEach(gateway -> send(gateway, unsent.values()));
        unsent.clear();
        show();
      }
      case Tick() -> tick();
      default -> throw new IllegalStateException("unexpected message " + message);
    }
    return Behaviors.same();
  }

  private void announce(NodeId worker, int repeats) {
    gateways.forEach(each -> each.tell(new GatewayMessage.StandingChanged(worker)));
    if (repeats > 0) {
      timers.startSingleTimer(worker, new RepeatDue(worker, repeats - 1), TICK);
    }
  }

  private void fromMember(GatewayMessage message) {
    switch (message) {
      case GatewayMessage.Sessions(var gateway, var reports) ->
          reports.forEach(report -> take(report, gateway));
      case GatewayMessage.Deliver deliver -> ports.sessions().deliver(deliver);
      case GatewayMessage.Relay relay -> ports.sessions().relay(relay);
      case GatewayMessage.StandingChanged(NodeId worker) -> ports.sessions().checkStanding(worker);
      case GatewayMessage.AskSilent(long round, var incarnations, var replyTo) ->
          replyTo.tell(
              new GatewayMessage.Silent(
                  round, ports.self(), ports.grants().silent(incarnations, now())));
      case GatewayMessage.Silent(long round, var member, var workers) ->
          losses.answered(round, member, workers, now()).forEach(ports.lost());
    }
  }

  private void take(Report report, ActorRef<GatewayMessage> gateway) {
    try {
      NodeCard card =
          verified.computeIfAbsent(
              ByteBuffer.wrap(report.card()), _ -> CardCodec.verify(report.card()));
      if (heard.take(card, report, gateway)) {
        own.remove(card.node());
        showSoon();
      }
    } catch (CardRefusedException e) {
      context
          .getLog()
          .warn("{} reported a worker with an invalid card: {}", gateway, e.getMessage());
    }
  }

  private void beginRound(Map<NodeId, Long> present) {
    Map<NodeId, Long> suspects = new HashMap<>(present);
    ports
        .board()
        .connectedCards()
        .forEach(card -> suspects.remove(card.node(), card.incarnation()));
    losses
        .begin(ports.members().get(), suspects, now())
        .ifPresent(
            round ->
                gateways.forEach(
                    each -> each.tell(new GatewayMessage.AskSilent(round, suspects, self))));
  }

  private void tick() {
    long turn = ticks++ % REPEAT_TICKS;
    List<Report> due =
        own.entrySet().stream()
            .filter(each -> Math.floorMod(each.getKey().hashCode(), REPEAT_TICKS) == turn)
            .map(Map.Entry::getValue)
            .toList();
    gateways.forEach(gateway -> send(gateway, due));
    show();
    if (turn == 0) {
      verified.clear();
      ports
          .board()
          .current()
          .values()
          .forEach(each -> verified.put(ByteBuffer.wrap(each.card().signed()), each.card()));
    }
  }

  private void send(ActorRef<GatewayMessage> gateway, Collection<Report> reports) {
    if (!gateway.equals(self)) {
      reports.stream()
          .gather(Gatherers.windowFixed(MAX_REPORTS_PER_MESSAGE))
          .forEach(batch -> gateway.tell(new GatewayMessage.Sessions(self, batch)));
    }
  }

  private void showSoon() {
    if (!timers.isTimerActive(new BatchDue())) {
      timers.startSingleTimer(new BatchDue(), BATCH_DELAY);
    }
    // A fleet without workers needs no timer.
    if (!timers.isTimerActive(new Tick())) {
      timers.startTimerWithFixedDelay(new Tick(), TICK);
    }
  }

  private void show() {
    for (ClusterMember member : ports.members().get()) {
      heard.forget(member.node());
      own.remove(member.node());
    }
    Map<NodeId, WorkerBoard.Worker> now = heard.workers(gateways, now());
    if (!now.equals(ports.board().current())) {
      ports.board().show(now);
    }
  }

  private long now() {
    return ports.nanos().getAsLong();
  }
}
