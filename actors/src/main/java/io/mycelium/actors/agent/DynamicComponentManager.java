package io.mycelium.actors.agent;

import io.mycelium.actors.agent.fetch.Bundles;
import io.mycelium.actors.agent.fetch.FetchReports;
import io.mycelium.actors.agent.fetch.KeyedSerialExecutor;
import io.mycelium.actors.agent.fetch.Preheats;
import io.mycelium.actors.agent.fetch.Wanted;
import io.mycelium.actors.agent.memory.LoadGate;
import io.mycelium.actors.agent.memory.MemoryKeeper;
import io.mycelium.actors.agent.memory.MemoryPorts;
import io.mycelium.actors.agent.runner.TaskRunner;
import io.mycelium.actors.agent.slot.DeferQuestion;
import io.mycelium.actors.agent.slot.FailureEvidence;
import io.mycelium.actors.agent.slot.HeldSlot;
import io.mycelium.actors.agent.slot.SlotException;
import io.mycelium.actors.agent.slot.SlotTable;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.instance.AgentReport.Stage;
import io.mycelium.actors.instance.Lease;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.api.ComponentId;
import io.mycelium.runtime.memory.SlotKey;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Does what the instances of a node order: fetch, verify, load, unload, delete; and reports each
 * step with its evidence to whoever ordered last. It decides nothing and remembers nothing over a
 * restart.
 */
public final class DynamicComponentManager {
  /** An instance that was stopped with a slot must run again, or nothing unloads the slot. */
  private static final Duration WAKE_EVERY = Duration.ofMinutes(1);

  /**
   * What the manager works with.
   *
   * @param bundles the disk and the network
   * @param slots the memory
   * @param blocking runs what blocks; one virtual thread for each call
   * @param incarnation the present start of the node
   * @param renewInterval how often runners renew their leases
   * @param renew passes a renewal to the owner of the lease
   * @param witness hears which attempts have failed here, and under which versions
   * @param memory how much memory the slots may hold, and who hears of it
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

  /** What the manager is told. */
  public sealed interface Message {}

  /** An order of an instance. */
  public record Order(AgentCommand command) implements Message {}

  private record Report(SlotKey key, AgentReport report) implements Message {}

  private record Fetched(SlotKey key) implements Message {}

  private record Failed(SlotKey key, AgentReport report) implements Message {}

  private record NotLoaded(SlotKey key, SlotException failure) implements Message {}

  private record Loaded(SlotKey key, Slots.Loaded slot, long durationMs) implements Message {}

  private record MemoryDue() implements Message {}

  private record RollCallDue() implements Message {}

  private record WakeDue() implements Message {}

  private record RunnerStarted(SlotKey key, ActorRef<RunnerCommand> runner) implements Message {}

  private record AttemptFailed(Wanted wanted, TaskRunner.FailedAttempt failed) implements Message {}

  private record Died(SlotKey key, String reason) implements Message {}

  private record Proven(SlotKey key, HeldSlot slot, Slots.Proof proof) implements Message {}

  private record Collected(SlotKey key) implements Message {}

  private record Removing(Removals.Step step) implements Message {}

  private record Inventoried(AgentCommand.Inventory order, OnDisk found) implements Message {}

  private record InventoryFailed(AgentCommand.Inventory order, String reason) implements Message {}

  private final ActorContext<Message> context;
  private final Removals<Message> removals;
  private final Preheats preheats;
  private final TimerScheduler<Message> timers;
  private final StartupReconciler rollCall;
  private final Settings settings;
  private final LongSupplier nanos;
  private final KeyedSerialExecutor inTurn;
  private final SlotTable slots;
  private final FailureEvidence testimony;
  private final MemoryKeeper memory;
  private final LoadGate gate;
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
    this.testimony = new FailureEvidence(settings.incarnation(), slots, settings.witness());
    this.preheats = new Preheats(settings.bundles(), inTurn);
    this.removals =
        new Removals<>(
            context, timers, Removing::new, new Removals.Disk(settings.bundles(), inTurn, slots));
    this.nanos = nanos;
    this.memory = new MemoryKeeper(settings.memory().settings());
    this.gate =
        new LoadGate(
            settings.memory(), memory, slots, settings.slots()::demand, nanos, new Gated());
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
            case Report(SlotKey key, AgentReport report) -> report(key, report);
            case Fetched(SlotKey key) -> onFetched(key);
            case Failed(SlotKey key, AgentReport report) -> onFailed(key, report);
            case NotLoaded notLoaded -> onNotLoaded(notLoaded);
            case Loaded loaded -> onLoaded(loaded);
            case MemoryDue() -> gate.look();
            case WakeDue() -> slots.forEach((key, _) -> settings.stocked().accept(key.component()));
            case RollCallDue due -> {
              timers.startSingleTimer(due, StartupReconciler.EVERY);
              if (rollCall.call(writers.keySet())) {
                timers.cancel(due);
              }
            }
            case RunnerStarted(SlotKey key, ActorRef<RunnerCommand> runner) ->
                onRunner(key, runner);
            case AttemptFailed(Wanted wanted, var failed) -> testimony.failed(wanted, failed);
            case Died(SlotKey key, String reason) -> onDied(key, reason);
            case Proven(SlotKey key, HeldSlot slot, var proof) -> forget(key, slot, proof);
            case Collected(SlotKey key) -> {
              memory.collected(key);
              gate.tryWaiting();
            }
            case Removing(Removals.Step step) -> removals.on(step);
            case Inventoried(AgentCommand.Inventory order, OnDisk found) ->
                found.report(order, slots);
            // What is not known is not reported as absent; the instance asks again.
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
      case AgentCommand.Ensure ensure -> onEnsure(ensure);
      case AgentCommand.Fetch fetch -> {
        removals.callOff(fetch.component(), fetch.version(), fetch.root());
        preheats.order(fetch);
      }
      case AgentCommand.Unload unload -> onUnload(unload);
      case AgentCommand.Hold hold -> onHold(hold);
      case AgentCommand.Remove remove -> removals.order(remove);
      case AgentCommand.AskDefer ask -> DeferQuestion.ask(ask, slots, inTurn);
      case AgentCommand.Inventory inventory ->
          pipe(
              inTurn.run(
                  () -> OnDisk.of(inventory.component(), settings.bundles(), settings.lastEnd())),
              present -> new Inventoried(inventory, present),
              failure -> new InventoryFailed(inventory, FetchReports.text(failure)));
    }
  }

  private void onEnsure(AgentCommand.Ensure order) {
    SlotKey key = new SlotKey(order.component(), order.generation());
    if (slots.repeatFailure(key, order.replyTo())) {
      return;
    }
    removals.callOff(order.component(), order.version(), order.root());
    HeldSlot known = slots.get(key);
    if (known == null) {
      Wanted wanted =
          new Wanted(
              order.component(),
              order.version(),
              order.root(),
              order.generation(),
              order.isolation());
      slots.put(key, new HeldSlot(wanted, order.replyTo(), nanos.getAsLong()));
      fetch(key, wanted);
      return;
    }
    known.replyTo = order.replyTo();
    known.reportLoaded();
  }

  private void fetch(SlotKey key, Wanted wanted) {
    ActorRef<Message> self = context.getSelf();
    FetchReports reports =
        new FetchReports(key.generation(), report -> self.tell(new Report(key, report)));
    pipe(
        inTurn.run(
            wanted.root(),
            () -> {
              // What is on disk already is refused by its load.
              FetchReports.refuse(
                  settings
                      .slots()
                      .refusal(wanted)
                      .filter(why -> !settings.bundles().roots().contains(wanted.root())));
              settings.bundles().fetch(wanted, reports).ifPresent(reports::cached);
              return key;
            }),
        Fetched::new,
        failure -> new Failed(key, FetchReports.failure(key.generation(), failure)));
  }

  private void onFetched(SlotKey key) {
    HeldSlot slot = slots.get(key);
    if (slot == null) {
      return;
    }
    if (slot.unload != null) {
      forget(key, slot, new Slots.Proof.Unloaded(0, 0, 0));
      return;
    }
    gate.enter(key, slot);
  }

  private final class Gated implements LoadGate.Outcomes {
    @Override
    public void load(SlotKey key, HeldSlot slot) {
      loadNow(key, slot);
    }

    @Override
    public void refuse(SlotKey key, String reason) {
      onFailed(key, new AgentReport.LoadFailed(key.generation(), Stage.MEMORY, reason, false));
    }

    @Override
    public void callOff(SlotKey key, HeldSlot slot) {
      forget(key, slot, new Slots.Proof.Unloaded(0, 0, 0));
    }
  }

  private void loadNow(SlotKey key, HeldSlot slot) {
    slot.loadNanos = nanos.getAsLong();
    long begun = slot.orderedNanos;
    pipe(
        inTurn.run(() -> settings.slots().load(slot.wanted)),
        loaded -> new Loaded(key, loaded, millisSince(begun)),
        failure ->
            new NotLoaded(
                key,
                failure instanceof SlotException known
                    ? known
                    : new SlotException(FetchReports.text(failure))));
  }

  private long millisSince(long begunNanos) {
    return Duration.ofNanos(nanos.getAsLong() - begunNanos).toMillis();
  }

  private void onFailed(SlotKey key, AgentReport report) {
    memory.gone(key);
    slots.fail(key, report);
  }

  private void onNotLoaded(NotLoaded message) {
    SlotKey key = message.key();
    SlotException error = message.failure();
    String why = FetchReports.text(error);
    if (error.stalled()) {
      report(key, new AgentReport.Stalled(key.generation(), why));
    }
    var report = new AgentReport.LoadFailed(key.generation(), error.stage(), why, error.passes());
    HeldSlot slot = slots.get(key);
    Slots.Left left = error.left();
    if (slot == null || left == null) {
      onFailed(key, report);
      return;
    }
    slots.fail(key, report);
    if (error.stalled()) {
      // That is held against it already.
      slot.replyTo = context.getSystem().ignoreRef();
    }
    slot.loaded = left.slot();
    slot.heldBytes = left.bytes();
    awaitProof(key, slot, left.slot().unload(Duration.ZERO));
  }

  /** Its tasks have failed; what they said last is still on its way through the runner. */
  private void onDied(SlotKey key, String reason) {
    HeldSlot slot = slots.get(key);
    if (slot == null || slot.unloading) {
      return;
    }
    if (slot.runnerActor != null) {
      slot.runnerActor.tell(new TaskRunner.Finish());
    }
    onFailed(
        key,
        slot.runner == null
            ? new AgentReport.LoadFailed(key.generation(), Stage.LOAD, reason, true)
            : new AgentReport.Died(key.generation(), reason));
  }

  private void onLoaded(Loaded message) {
    HeldSlot slot =
        Objects.requireNonNull(slots.get(message.key()), "a slot leaves after its load");
    slot.loaded = message.slot();
    slot.durationMs = message.durationMs();
    memory.loaded(message.key(), slot, message.slot(), nanos.getAsLong());
    if (slot.unload != null) {
      unload(message.key(), slot, slot.unload);
      return;
    }
    ActorRef<Message> self = context.getSelf();
    context.pipeToSelf(
        message.slot().died(),
        (reason, failure) ->
            new Died(message.key(), failure == null ? reason : FetchReports.text(failure)));
    slot.runnerActor =
        context.spawnAnonymous(
            TaskRunner.create(
                new TaskRunner.Settings(
                    message.key().generation(),
                    settings.incarnation(),
                    settings.renewInterval(),
                    settings.renew(),
                    failed -> self.tell(new AttemptFailed(slot.wanted, failed))),
                message.slot().tasks(),
                runner -> self.tell(new RunnerStarted(message.key(), runner))));
  }

  private void onRunner(SlotKey key, ActorRef<RunnerCommand> runner) {
    HeldSlot slot = slots.get(key);
    if (slot != null && !slot.unloading) {
      slot.runner = runner;
      slot.reportLoaded();
    }
  }

  private void onUnload(AgentCommand.Unload order) {
    SlotKey key = new SlotKey(order.component(), order.generation());
    HeldSlot slot = slots.get(key);
    if (slot == null) {
      order.replyTo().tell(new AgentReport.Unloaded(order.generation(), 0, 0, 0));
      return;
    }
    slot.replyTo = order.replyTo();
    if (slot.unload == null && slot.loaded != null) {
      memory.leaves(key, slot, nanos.getAsLong());
    }
    slot.unload = order;
    if (slot.loaded != null && !slot.unloading) {
      unload(key, slot, order);
    } else if (slot.waitingSinceNanos != null) {
      forget(key, slot, new Slots.Proof.Unloaded(0, 0, 0));
    }
  }

  private void onHold(AgentCommand.Hold order) {
    SlotKey key = new SlotKey(order.component(), order.generation());
    HeldSlot slot = slots.get(key);
    if (slot != null) {
      slot.replyTo = order.replyTo();
      memory.held(key, slot, order.leases(), nanos.getAsLong());
    } else {
      slots.repeatFailure(key, order.replyTo());
    }
  }

  private void unload(SlotKey key, HeldSlot slot, AgentCommand.Unload order) {
    Slots.Loaded loaded = Objects.requireNonNull(slot.loaded);
    slot.heldBytes = loaded.ownBytes();
    slot.unloading = true;
    if (slot.runnerActor != null) {
      context.stop(slot.runnerActor);
    }
    awaitProof(key, slot, loaded.unload(order.deadline()));
  }

  private void awaitProof(SlotKey key, HeldSlot slot, CompletionStage<Slots.Proof> unload) {
    context.pipeToSelf(
        unload,
        (proof, failure) ->
            new Proven(
                key,
                slot,
                failure == null ? proof : new Slots.Proof.Leaked(FetchReports.text(failure))));
  }

  private void forget(SlotKey key, HeldSlot slot, Slots.Proof proof) {
    slots.remove(key);
    if (proof instanceof Slots.Proof.Leaked && slot.loaded != null) {
      memory.leaked(key, slot);
      context.pipeToSelf(slot.loaded.gone(), (done, failure) -> new Collected(key));
    } else {
      memory.gone(key);
    }
    slot.reportGone(proof);
    gate.tryWaiting();
  }

  private void report(SlotKey key, AgentReport report) {
    HeldSlot slot = slots.get(key);
    if (slot != null) {
      slot.replyTo.tell(report);
    }
  }

  /** Brings the answer of what runs away from the actor back as a message. */
  private <T> void pipe(
      CompletableFuture<T> work, Function<T, Message> done, Function<Throwable, Message> failed) {
    context.pipeToSelf(
        work,
        (result, failure) ->
            failure == null
                ? done.apply(result)
                : failed.apply(KeyedSerialExecutor.cause(failure)));
  }
}
