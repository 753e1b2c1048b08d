package io.mycelium.actors.agent;

import io.mycelium.actors.agent.fetch.FetchReports;
import io.mycelium.actors.agent.fetch.KeyedSerialExecutor;
import io.mycelium.actors.agent.memory.LoadGate;
import io.mycelium.actors.agent.memory.MemoryKeeper;
import io.mycelium.actors.agent.runner.TaskRunner;
import io.mycelium.actors.agent.slot.FailureEvidence;
import io.mycelium.actors.agent.slot.HeldSlot;
import io.mycelium.actors.agent.slot.SlotException;
import io.mycelium.actors.agent.slot.SlotTable;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.LoadStage;
import io.mycelium.runtime.memory.SlotKey;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Drives each slot of a node through fetch, load, operation and verified unload. Each step is
 * reported with its evidence to the instance that sent the latest command. Steps return to the
 * enclosing actor as messages.
 *
 * @param <M> the messages of that actor
 */
final class SlotLifecycle<M> {
  /** The result of work that ran outside of the actor. */
  sealed interface Step {}

  private record Report(SlotKey key, AgentReport report) implements Step {}

  private record Fetched(SlotKey key) implements Step {}

  private record Failed(SlotKey key, AgentReport report) implements Step {}

  private record NotLoaded(SlotKey key, SlotException failure) implements Step {}

  private record Loaded(SlotKey key, Slots.Loaded slot, long durationMs) implements Step {}

  private record RunnerStarted(SlotKey key, ActorRef<RunnerCommand> runner) implements Step {}

  private record AttemptFailed(Wanted wanted, TaskRunner.FailedAttempt failed) implements Step {}

  private record Died(SlotKey key, String reason) implements Step {}

  private record Proven(SlotKey key, HeldSlot slot, Slots.Proof proof) implements Step {}

  private record Collected(SlotKey key) implements Step {}

  /** The collaborators shared with the manager. */
  record Parts(
      DynamicComponentManager.Settings settings,
      LongSupplier nanos,
      KeyedSerialExecutor inTurn,
      SlotTable slots) {}

  private final ActorContext<M> context;
  private final ActorRef<M> self;
  private final Function<Step, M> asMessage;
  private final DynamicComponentManager.Settings settings;
  private final LongSupplier nanos;
  private final KeyedSerialExecutor inTurn;
  private final SlotTable slots;
  private final FailureEvidence testimony;
  private final MemoryKeeper memory;
  private final LoadGate gate;

  SlotLifecycle(ActorContext<M> context, Function<Step, M> asMessage, Parts parts) {
    this.context = context;
    this.self = context.getSelf();
    this.asMessage = asMessage;
    this.settings = parts.settings();
    this.nanos = parts.nanos();
    this.inTurn = parts.inTurn();
    this.slots = parts.slots();
    this.testimony = new FailureEvidence(settings.incarnation(), slots, settings.witness());
    this.memory = new MemoryKeeper(settings.memory().settings());
    this.gate =
        new LoadGate(
            settings.memory(), memory, slots, settings.slots()::demand, nanos, new Gated());
  }

  void on(Step step) {
    switch (step) {
      case Report(SlotKey key, AgentReport report) -> report(key, report);
      case Fetched(SlotKey key) -> onFetched(key);
      case Failed(SlotKey key, AgentReport report) -> onFailed(key, report);
      case NotLoaded notLoaded -> onNotLoaded(notLoaded);
      case Loaded loaded -> onLoaded(loaded);
      case RunnerStarted(SlotKey key, ActorRef<RunnerCommand> runner) -> onRunner(key, runner);
      case AttemptFailed(Wanted wanted, var failed) -> testimony.failed(wanted, failed);
      case Died(SlotKey key, String reason) -> onDied(key, reason);
      case Proven(SlotKey key, HeldSlot slot, var proof) -> forget(key, slot, proof);
      case Collected(SlotKey key) -> {
        memory.collected(key);
        gate.tryWaiting();
      }
    }
  }

  void checkMemory() {
    gate.look();
  }

  /** Answers the order for a slot that has failed already; false for any other slot. */
  boolean repeatFailure(AgentCommand.Ensure order) {
    return slots.repeatFailure(new SlotKey(order.component(), order.generation()), order.replyTo());
  }

  void ensure(AgentCommand.Ensure order) {
    SlotKey key = new SlotKey(order.component(), order.generation());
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
    FetchReports reports =
        new FetchReports(key.generation(), report -> tell(new Report(key, report)));
    pipe(
        inTurn.run(
            wanted.root(),
            () -> {
              // A bundle that is on disk already is refused by its load instead.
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
      onFailed(key, new AgentReport.LoadFailed(key.generation(), LoadStage.MEMORY, reason, false));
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
      // The stall has been reported, and counts against the version already.
      slot.replyTo = context.getSystem().ignoreRef();
    }
    slot.loaded = left.slot();
    slot.heldBytes = left.bytes();
    awaitProof(key, slot, left.slot().unload(Duration.ZERO));
  }

  /** The slot's tasks have failed; their last reports are still on their way through the runner. */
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
            ? new AgentReport.LoadFailed(key.generation(), LoadStage.LOAD, reason, true)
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
    context.pipeToSelf(
        message.slot().died(),
        (reason, failure) ->
            asMessage.apply(
                new Died(message.key(), failure == null ? reason : FetchReports.text(failure))));
    slot.runnerActor =
        context.spawnAnonymous(
            TaskRunner.create(
                new TaskRunner.Settings(
                    message.key().generation(),
                    settings.incarnation(),
                    settings.renewInterval(),
                    settings.renew(),
                    failed -> tell(new AttemptFailed(slot.wanted, failed))),
                message.slot().tasks(),
                runner -> tell(new RunnerStarted(message.key(), runner))));
  }

  private void onRunner(SlotKey key, ActorRef<RunnerCommand> runner) {
    HeldSlot slot = slots.get(key);
    if (slot != null && !slot.unloading) {
      slot.runner = runner;
      slot.reportLoaded();
    }
  }

  void unload(AgentCommand.Unload order) {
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

  void hold(AgentCommand.Hold order) {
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
            asMessage.apply(
                new Proven(
                    key,
                    slot,
                    failure == null ? proof : new Slots.Proof.Leaked(FetchReports.text(failure)))));
  }

  private void forget(SlotKey key, HeldSlot slot, Slots.Proof proof) {
    slots.remove(key);
    if (proof instanceof Slots.Proof.Leaked && slot.loaded != null) {
      memory.leaked(key, slot);
      context.pipeToSelf(
          slot.loaded.gone(), (done, failure) -> asMessage.apply(new Collected(key)));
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

  /** Hands a step to the actor, from any thread. */
  private void tell(Step step) {
    self.tell(asMessage.apply(step));
  }

  private <T> void pipe(
      CompletableFuture<T> work, Function<T, Step> done, Function<Throwable, Step> failed) {
    context.pipeToSelf(
        work,
        (result, failure) ->
            asMessage.apply(
                failure == null
                    ? done.apply(result)
                    : failed.apply(KeyedSerialExecutor.cause(failure))));
  }
}
