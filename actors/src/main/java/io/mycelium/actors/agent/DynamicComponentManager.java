package io.mycelium.actors.agent;

import io.mycelium.actors.agent.fetch.FetchReports;
import io.mycelium.actors.agent.fetch.KeyedSerialExecutor;
import io.mycelium.actors.agent.fetch.Preheats;
import io.mycelium.actors.agent.memory.MemoryPorts;
import io.mycelium.actors.agent.slot.DeferQuestion;
import io.mycelium.actors.agent.slot.SlotTable;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.api.ComponentId;
import io.mycelium.runtime.fetch.Bundles;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor that takes the commands of a node's instances, refuses those of outdated writers, and
 * passes the others to {@link SlotLifecycle}, {@link Preheats} and {@link Removals}. It makes no
 * decisions and keeps no state across a restart.
 */
public final class DynamicComponentManager {
  /** An instance that was stopped with a slot must run again, or nothing unloads the slot. */
  private static final Duration WAKE_EVERY = Duration.ofMinutes(1);

  /**
   * The ports and settings of the manager.
   *
   * @param bundles the bundles on disk, and their downloads
   * @param slots loads bundles into memory
   * @param blocking runs blocking calls, each on its own virtual thread
   * @param incarnation the node's current incarnation
   * @param renewInterval how often runners renew their leases
   * @param renew passes a renewal to the owner of the lease
   * @param witness receives the attempts that have failed here, with their versions
   * @param memory the memory limits of the slots, and the receiver of memory readings
   * @param lastEnd which component ended the JVM the last time
   * @param stocked tells the instance of a component that the disk has bundles of it
   */
  public record Settings(
      Bundles bundles,
      Slots slots,
      Executor blocking,
      LongSupplier incarnation,
      Duration renewInterval,
      Consumer<? super Lease> renew,
      Consumer<? super ObservationSigner.Seen> witness,
      MemoryPorts memory,
      LastEnd lastEnd,
      Consumer<? super ComponentId> stocked) {}

  /** A message to the manager. */
  public sealed interface Message {}

  /** An order of an instance. */
  public record Order(AgentCommand command) implements Message {}

  private record MemoryDue() implements Message {}

  private record RollCallDue() implements Message {}

  private record WakeDue() implements Message {}

  private record SlotStep(SlotLifecycle.Step step) implements Message {}

  private record Removing(Removals.Step step) implements Message {}

  private record Inventoried(AgentCommand.Inventory order, OnDisk found) implements Message {}

  private record InventoryFailed(AgentCommand.Inventory order, String reason) implements Message {}

  private final ActorContext<Message> context;
  private final Removals<Message> removals;
  private final Preheats preheats;
  private final TimerScheduler<Message> timers;
  private final StartupReconciler rollCall;
  private final Settings settings;
  private final KeyedSerialExecutor inTurn;
  private final SlotTable slots;
  private final SlotLifecycle<Message> lifecycle;
  private final Map<ComponentId, Long> writers = new TreeMap<>();

  private DynamicComponentManager(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      Settings settings,
      LongSupplier nanos) {
    this.context = context;
    this.timers = timers;
    this.settings = settings;
    this.inTurn = new KeyedSerialExecutor(settings.blocking());
    this.slots = new SlotTable(settings.bundles().uses());
    this.preheats = new Preheats(settings.bundles(), inTurn);
    this.removals =
        new Removals<>(
            context, timers, Removing::new, new Removals.Disk(settings.bundles(), inTurn, slots));
    this.lifecycle =
        new SlotLifecycle<>(
            context, SlotStep::new, new SlotLifecycle.Parts(settings, nanos, inTurn, slots));
    this.rollCall =
        new StartupReconciler(() -> inTurn.run(settings.bundles()::components), settings.stocked());
    timers.startTimerWithFixedDelay(new MemoryDue(), settings.memory().settings().every());
    timers.startSingleTimer(new RollCallDue(), StartupReconciler.EVERY);
    timers.startTimerWithFixedDelay(new WakeDue(), WAKE_EVERY);
  }

  /**
   * The manager of one node.
   *
   * @param nanos a monotonic clock
   */
  public static Behavior<Message> create(Settings settings, LongSupplier nanos) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new DynamicComponentManager(context, timers, settings, nanos).managing()));
  }

  private Behavior<Message> managing() {
    return Behaviors.receiveMessage(
        message -> {
          switch (message) {
            case Order(AgentCommand command) -> onOrder(command);
            case SlotStep(SlotLifecycle.Step step) -> lifecycle.on(step);
            case MemoryDue() -> lifecycle.checkMemory();
            case WakeDue() -> slots.forEach((key, _) -> settings.stocked().accept(key.component()));
            case RollCallDue due -> {
              timers.startSingleTimer(due, StartupReconciler.EVERY);
              if (rollCall.call(writers.keySet())) {
                timers.cancel(due);
              }
            }
            case Removing(Removals.Step step) -> removals.on(step);
            case Inventoried(AgentCommand.Inventory order, OnDisk found) ->
                found.report(order, slots);
            // A failed read is not reported as an empty inventory; the instance asks again.
            case InventoryFailed(AgentCommand.Inventory order, String reason) ->
                context.getLog().warn("inventory of {} failed: {}", order.component(), reason);
          }
          return Behaviors.same();
        });
  }

  private void onOrder(AgentCommand command) {
    long known = writers.merge(command.component(), command.writer(), Math::max);
    if (command.writer() < known) {
      context
          .getLog()
          .warn("refused {} from writer {}: {} is newer", command, command.writer(), known);
      return;
    }
    switch (command) {
      case AgentCommand.Ensure ensure -> {
        if (lifecycle.repeatFailure(ensure)) {
          return;
        }
        removals.callOff(ensure.component(), ensure.version(), ensure.root());
        lifecycle.ensure(ensure);
      }
      case AgentCommand.Fetch fetch -> {
        removals.callOff(fetch.component(), fetch.version(), fetch.root());
        preheats.order(fetch);
      }
      case AgentCommand.Unload unload -> lifecycle.unload(unload);
      case AgentCommand.Hold hold -> lifecycle.hold(hold);
      case AgentCommand.Remove remove -> removals.order(remove);
      case AgentCommand.AskDefer ask -> DeferQuestion.ask(ask, slots, inTurn);
      case AgentCommand.Inventory inventory ->
          context.pipeToSelf(
              inTurn.run(
                  () -> OnDisk.of(inventory.component(), settings.bundles(), settings.lastEnd())),
              (present, failure) ->
                  failure == null
                      ? new Inventoried(inventory, present)
                      : new InventoryFailed(
                          inventory, FetchReports.text(KeyedSerialExecutor.cause(failure))));
    }
  }
}
