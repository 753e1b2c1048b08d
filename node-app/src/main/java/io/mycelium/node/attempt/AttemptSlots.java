package io.mycelium.node.attempt;

import io.mycelium.actors.agent.fetch.Wanted;
import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.agent.slot.IsolationPolicy;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.api.Version;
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
    Slots slots, AttemptStore store, AttemptLogs logs, Predicate<Wanted> runsSteps)
    implements Slots {
  @Override
  public Loaded load(Wanted wanted) {
    return new Slot(
        slots.load(wanted), this, runsSteps.test(wanted), ConcurrentHashMap.newKeySet());
  }

  @Override
  public Optional<String> refusal(Wanted wanted) {
    return slots.refusal(wanted);
  }

  @Override
  public Demand demand(Wanted wanted) {
    return slots.demand(wanted);
  }

  private record Slot(Loaded slot, AttemptSlots node, boolean runsSteps, Set<StoredAttempt> open)
      implements Loaded {
    @Override
    public SlotTasks tasks() {
      return (call, listener) -> {
        StoredAttempt attempt =
            new StoredAttempt(
                call, listener, node.store(), node.logs().open(call.holder()), open::remove);
        open.add(attempt);
        if (runsSteps) {
          attempt.startRun(slot.tasks());
        } else {
          attempt.start(slot.tasks(), slot.protectsInputs());
        }
        return attempt;
      };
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
