package io.mycelium.node.attempt;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.agent.slot.IsolationPolicy;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.fleet.routes.Call;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.memory.MemoryFigure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Gives the attempts in other slots their folder, their files and their log.
 *
 * @param runsSteps whether the tasks of a release are runs, which pass files on by their digests
 */
public record AttemptSlots(
    Slots slots,
    AttemptStore store,
    AttemptLogs logs,
    Predicate<Wanted> runsSteps,
    Adoptions adoptions)
    implements Slots {
  @Override
  public Loaded load(Wanted wanted) {
    return new Slot(
        slots.load(wanted),
        this,
        wanted.component(),
        runsSteps.test(wanted),
        ConcurrentHashMap.newKeySet());
  }

  @Override
  public Optional<String> refusal(Wanted wanted) {
    return slots.refusal(wanted);
  }

  @Override
  public Demand demand(Wanted wanted) {
    return slots.demand(wanted);
  }

  private record Slot(
      Loaded slot,
      AttemptSlots node,
      ComponentId component,
      boolean runsSteps,
      Set<StoredAttempt> open)
      implements Loaded, SlotTasks {

    @Override
    public SlotTasks tasks() {
      return this;
    }

    @Override
    public Running run(Call call, Listener listener) {
      KeptAttempts kept = node.adoptions().kept();
      KeptAttempts.Resumed found = call.resumes() ? kept.resume(call.holder()).orElse(null) : null;
      if (call.resumes() && found == null) {
        listener.lost();
        listener.failed("the paused program is gone");
        return () -> {};
      }
      AttemptLogs.Log log = found == null ? node.logs().open(call.holder()) : found.log();
      StoredAttempt attempt = new StoredAttempt(call, listener, node.store(), log, open::remove);
      open.add(attempt);
      if (call.adoption() != null) {
        attempt.allow(
            new AdoptableAttempt(
                node.adoptions(),
                call.adoption(),
                listener,
                log,
                found == null ? null : found.folder()));
      }
      if (found == null) {
        var _ = kept.clearFor(call.holder().task(), component).thenRun(() -> start(attempt));
      } else {
        start(attempt);
      }
      return attempt;
    }

    private void start(StoredAttempt attempt) {
      try {
        if (runsSteps) {
          attempt.startRun(slot.tasks());
        } else {
          attempt.start(slot.tasks(), slot.protectsInputs());
        }
      } catch (RuntimeException e) {
        attempt.failed("the node could not start it: " + e);
      }
    }

    @Override
    public Optional<String> found(LeaseHolder attempt) {
      return node.adoptions().kept().token(attempt);
    }

    @Override
    public void forget(LeaseHolder attempt) {
      node.adoptions().kept().forget(attempt);
    }

    @Override
    public long memoryBytes() {
      return slot.memoryBytes();
    }

    @Override
    public List<MemoryFigure> memory() {
      return slot.memory();
    }

    @Override
    public long ownBytes() {
      return slot.ownBytes();
    }

    @Override
    public IsolationPolicy.Choice isolation() {
      return slot.isolation();
    }

    @Override
    public boolean mayDefer() {
      return slot.mayDefer();
    }

    @Override
    public Duration defer(Version next) {
      return slot.defer(next);
    }

    @Override
    public CompletionStage<String> died() {
      return slot.died()
          .thenApply(
              reason -> {
                open.forEach(StoredAttempt::reportFailureNow);
                return reason;
              });
    }

    @Override
    public CompletionStage<Void> gone() {
      return slot.gone();
    }

    @Override
    public CompletionStage<Proof> unload(Duration deadline) {
      return slot.unload(deadline);
    }
  }
}
