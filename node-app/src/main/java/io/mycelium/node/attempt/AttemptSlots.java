package io.mycelium.node.attempt;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.agent.slot.IsolationPolicy;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.memory.MemoryFigure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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
    public RunningTask run(AttemptSpec spec) {
      LeaseHolder holder = new LeaseHolder(spec.task(), spec.attempt());
      KeptAttempts kept = node.adoptions().kept();
      KeptAttempts.Resumed found = spec.resumes() ? kept.resume(holder).orElse(null) : null;
      if (spec.resumes() && found == null) {
        return RunningTask.ended(AttemptResult.lost("the paused program is gone"));
      }
      AttemptLogs.Log log = found == null ? node.logs().open(holder) : found.log();
      AttemptSpec.Adoption terms = spec.options().adoption();
      AdoptableAttempt adoption =
          terms == null
              ? null
              : new AdoptableAttempt(
                  node.adoptions(), terms, log, found == null ? null : found.folder());
      StoredAttempt attempt = new StoredAttempt(spec, inputs(), node.store(), log, adoption);
      open.add(attempt);
      var _ = attempt.result().thenRun(() -> open.remove(attempt));
      attempt.start(
          slot.tasks(),
          found == null
              ? kept.clearFor(spec.task(), component)
              : CompletableFuture.completedFuture(null));
      return attempt;
    }

    private StoredAttempt.Inputs inputs() {
      if (runsSteps) {
        return StoredAttempt.Inputs.NAMED;
      }
      return slot.protectsInputs() ? StoredAttempt.Inputs.LINKED : StoredAttempt.Inputs.COPIED;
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
