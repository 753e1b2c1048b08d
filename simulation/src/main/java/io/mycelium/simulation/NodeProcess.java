package io.mycelium.simulation;

import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.actors.release.PolicyCache;
import io.mycelium.machine.lease.WriteFence;
import io.mycelium.persistence.AnsweringTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.jspecify.annotations.Nullable;

/** One JVM of a node. A dead process is not shut down: its actors and timers never run again. */
final class NodeProcess implements Entities {
  /** A node's monotonic clocks count a longer pause as this much. */
  private static final long MAX_GAP_MS = 3_000;

  final World world;
  final Machine machine;
  final int uid;
  final SimulatedSlots slots;
  final SimulatedView view;
  final SimulatedRouting routing;
  final SimulatedGateway gateway;
  final ObservationSigner witness;
  final AtomicLong incarnation = new AtomicLong();
  final AnsweringTime storeTime = new AnsweringTime(this::nanos);
  final Map<String, EntityTypes.Type<?>> types = new HashMap<>();

  final PolicyCache policies = new PolicyCache(this, this::nanos);
  final WriteFence fence = new WriteFence(this::leaseIsCurrent);

  FleetView.@Nullable NodeFacts card;
  @Nullable SimulatedWorker worker;
  Runnable onOrderlyStop = () -> {};
  BooleanSupplier leaseHasExpired = () -> false;
  List<MemoryReading.SlotMemory> memory = List.of();

  /** The values that the watch of the key-value store has seen; null without a watch. */
  @Nullable Map<String, String> watched;

  long heardAtMs;
  boolean dead;
  boolean deathIsProven;
  boolean leaving;
  boolean endsPrograms;

  /** An attempt that starts after the announcement of a restart is not adoptable. */
  boolean restarting;

  boolean removed;

  private final List<Runnable> suspended = new ArrayList<>();
  private boolean paused;

  private long originNanos;
  private int actors;

  NodeProcess(World world, Machine machine, int uid) {
    this.world = world;
    this.machine = machine;
    this.uid = uid;
    this.slots = new SimulatedSlots(this);
    this.routing = new SimulatedRouting(this);
    this.view = new SimulatedView(this);
    this.gateway = new SimulatedGateway(this);
    this.witness =
        new ObservationSigner(
            new ObservationSigner.Self(Rollouts.FLEET, machine.key, machine.key::publicKey),
            machine::wallTime,
            this);
    this.originNanos = world.time.nanos();
    this.heardAtMs = world.time.millis();
  }

  boolean runs() {
    return !dead && !paused;
  }

  private boolean leaseIsCurrent() {
    return world.time.millis() - heardAtMs < SimulatedCluster.LEASE_MS;
  }

  /** Whether the rest of the cluster hears from this process. */
  boolean answers() {
    return runs() && !removed && !machine.isCutOff();
  }

  boolean reaches(NodeProcess other) {
    return equals(other)
        || (!removed && !other.removed && machine.isCutOff() == other.machine.isCutOff());
  }

  /** Whether the action may run now; a paused process keeps it for later. */
  boolean admits(Runnable action) {
    if (paused && !dead) {
      suspended.add(action);
    }
    return runs();
  }

  /** The monotonic clock. */
  long nanos() {
    return world.time.nanos() - originNanos;
  }

  void afterMs(long delayMs, Runnable action) {
    world.time.after(this, delayMs * VirtualTime.MS, action);
  }

  void pause(long forMs) {
    paused = true;
    world.time.afterMs(
        forMs,
        () -> {
          paused = false;
          originNanos += Math.max(0, forMs - MAX_GAP_MS) * VirtualTime.MS;
          suspended.forEach(action -> afterMs(0, action));
          suspended.clear();
        });
  }

  /** Ends the process under the eyes of its warden. */
  void exit(String why) {
    if (!dead) {
      world.story.note(machine.name + " " + why);
      machine.programs.pause(this);
      if (endsPrograms) {
        machine.programs.endAll();
      }
      dead = true;
      deathIsProven = true;
    }
  }

  void powerOff(long untilMs) {
    machine.programs.endAll();
    dead = true;
    machine.offUntilMs = Math.max(machine.offUntilMs, untilMs);
  }

  /** Records the stop, hands the shards over and exits. */
  void stopOrderly() {
    endsPrograms = true;
    leave(onOrderlyStop);
  }

  /** The same for a planned restart, which records the stop only if all programs' tasks know. */
  void restart() {
    restarting = true;
    machine.programs.offer(this, true);
    afterMs(500, () -> leave(machine.programs.areAnnouncedBy(this) ? onOrderlyStop : () -> {}));
  }

  private void leave(Runnable recordStop) {
    afterMs(0, recordStop);
    afterMs(500, () -> leaving = true);
    afterMs(3_000, () -> exit("has stopped"));
  }

  <M> ActorRef<M> spawn(Behavior<M> behavior) {
    return Adapter.spawn(world.system(), behavior, uid + "-" + actors++);
  }

  <M> ActorRef<M> receiver(Consumer<M> received) {
    return spawn(
        Behaviors.<M>receiveMessage(
            message -> {
              received.accept(message);
              return Behaviors.same();
            }));
  }

  @Override
  public <M> void tell(EntityTypeKey<M> key, String id, M message) {
    world.sharding.send(this, key.name(), id, message);
  }

  @Override
  public <M, R> CompletableFuture<R> ask(
      EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> message, Duration timeout) {
    return this.<R>ask(replyTo -> tell(key, id, message.apply(replyTo)), timeout);
  }

  <R> CompletableFuture<R> ask(Consumer<ActorRef<R>> send, Duration timeout) {
    CompletableFuture<R> reply = new CompletableFuture<>();
    send.accept(this.<R>receiver(reply::complete));
    afterMs(
        timeout.toMillis(),
        () -> {
          if (!reply.isDone()) {
            reply.completeExceptionally(new TimeoutException());
          }
        });
    return reply;
  }
}
