package io.mycelium.simulation;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.node.Capacity;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardCodec;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.CardVersion;
import io.mycelium.actors.spore.HoldingsFilter;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.worker.WorkerLease;
import io.mycelium.node.link.CallbackRef;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.Recipient;
import io.mycelium.node.offline.StandingOrders;
import io.mycelium.node.worker.LinkCalls;
import io.mycelium.node.worker.LinkEntities;
import io.mycelium.node.worker.LinkOrders;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * A worker's process: the product's agent, lease, orders and frames, over a modelled socket that
 * has the times of {@code Uplink}.
 */
final class SimulatedWorker {
  private static final long SILENCE_MS = 3_000;
  private static final int MAX_QUEUED = 1_000;

  final NodeProcess process;
  private final World world;
  private final LinkCalls calls = new LinkCalls(this::send);
  private final ActorRef<NodeAgent.Command> agent;
  private final LinkOrders orders;
  private final List<Frame> queued = new ArrayList<>();
  private @Nullable WorkerLease lease;
  private SimulatedGateway.@Nullable Session session;
  private @Nullable CardFacts announced;
  private @Nullable NodeOffer offered;
  private long refusedUntilMs;
  private boolean open;
  private boolean drained;
  private long incarnation;
  private long sessions;
  private long cards;
  private long heardAtMs;
  private long helloNanos;

  SimulatedWorker(NodeProcess process) {
    this.process = process;
    this.world = process.world;
    this.agent = NodeBoot.startAgent(process, new LinkEntities(calls, new SporeBoard()));
    this.orders =
        new LinkOrders(
            calls,
            order -> agent.tell(new NodeAgent.Command.Order(order)),
            new StandingOrders(StandingOrders.Saved.NONE),
            () -> false);
  }

  void start() {
    process.worker = this;
    process.leaseHasExpired = () -> lease != null && lease.hasExpired(world.time.nanos());
    process.onOrderlyStop =
        () -> {
          if (process.endsPrograms) {
            agent.tell(new NodeAgent.Command.Stopping());
          }
          calls.tell(
              Recipient.NODE, "", new NodeCommand.Stopping(incarnation, CallbackRef.nobody()));
        };
    world.time.every(process, 1_000, this::tick);
  }

  private void tick() {
    if (process.leaseHasExpired.getAsBoolean()) {
      process.exit("halts at the end of its lease");
    } else if (session == null || session.closed || world.time.millis() - heardAtMs > SILENCE_MS) {
      dial();
    } else if (open) {
      var _ = send(new Frame.Ping(world.time.millis()));
      announce();
    }
  }

  /**
   * Ends the link with its frames in flight, and refuses new ones for a time; false without a link.
   *
   * @param silently whether neither side is told
   */
  boolean drop(boolean silently, long untilMs) {
    refusedUntilMs = Math.max(refusedUntilMs, untilMs);
    if (session == null || session.dropped) {
      return false;
    }
    world.story.note("! the link of " + process.machine.name + " is dropped");
    session.dropped = true;
    if (!silently) {
      session.closeFrom(process);
    }
    return true;
  }

  /** The member at the other end of a working link. */
  Optional<NodeProcess> gateway() {
    return open && session != null && !session.closed && !session.dropped
        ? Optional.of(session.member())
        : Optional.empty();
  }

  private void dial() {
    if (session != null && !session.dropped) {
      session.closeFrom(process);
    }
    open = false;
    session = null;
    List<NodeProcess> gateways =
        world.cluster.members.stream()
            .filter(member -> member.runs() && member.card != null && member.reaches(process))
            .toList();
    if (!gateways.isEmpty() && world.time.millis() >= refusedUntilMs) {
      NodeProcess member = gateways.get((int) world.time.draw(process.uid, gateways.size()));
      Frame.Hello hello =
          new Frame.Hello(
              "",
              process.machine.name,
              "",
              "process-" + process.uid,
              incarnation,
              ++sessions,
              "",
              new Capacity(1, NodeBoot.GIB, NodeBoot.GIB),
              0);
      heardAtMs = world.time.millis();
      helloNanos = world.time.nanos();
      session = member.gateway.new Session(this, hello);
      session.up(hello);
    }
  }

  private boolean send(Frame frame) {
    if (open && session != null) {
      session.up(frame);
      return true;
    }
    return queued.size() < MAX_QUEUED && queued.add(frame);
  }

  private void announce() {
    CardFacts facts =
        new CardFacts(
            Rollouts.FLEET,
            NodeKind.RHIZOMORPH,
            "",
            "127.0.0.1",
            0,
            "",
            CardCapacity.NONE,
            HoldingsFilter.of(process.machine.bundles.keySet()),
            drained,
            new LogHead(0, SimulatedReleases.LOG.head().root()));
    NodeOffer offer = process.machine.offer();
    if (!facts.equals(announced) || !offer.equals(offered)) {
      announced = facts;
      offered = offer;
      NodeCard card =
          CardCodec.sign(process.machine.key, new CardVersion(incarnation, ++cards, 0), facts);
      var _ = send(new Frame.Status(card.signed(), List.of(), offer));
    }
  }

  void received(SimulatedGateway.Session from, Frame frame) {
    if (!from.equals(session) || from.dropped || process.leaseHasExpired.getAsBoolean()) {
      return;
    }
    heardAtMs = world.time.millis();
    switch (frame) {
      case Frame.Welcome welcome -> begin(welcome);
      case Frame.Pong(long sentMs) ->
          Optional.ofNullable(lease)
              .ifPresent(held -> held.answered(sentMs * VirtualTime.MS, world.time.nanos()));
      case Frame.Refused refused when refused.remedy() == Frame.Remedy.RETRY -> session = null;
      case Frame.Refused refused -> {
        process.exit("is refused: " + refused.reason());
        if (refused.remedy() == Frame.Remedy.OPERATOR) {
          world.cluster.retire(process);
        }
      }
      case Frame.Drained(boolean now) -> drained = now;
      // A socket would have ended with a lost welcome.
      case Frame.Order order when open -> orders.order(order);
      case Frame.Run run when open -> orders.run(run);
      default -> {}
    }
  }

  private void begin(Frame.Welcome welcome) {
    if (lease == null) {
      lease = new WorkerLease(Duration.ofMillis(welcome.leaseMs()), helloNanos);
      incarnation = welcome.incarnation();
      agent.tell(new NodeAgent.Command.Incarnated(incarnation));
    }
    lease.answered(helloNanos, world.time.nanos());
    open = true;
    announced = null;
    announce();
    queued.forEach(this::send);
    queued.clear();
  }
}
