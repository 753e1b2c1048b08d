package io.mycelium.node.log;

import io.mycelium.actors.agent.fetch.Wanted;
import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.agent.slot.IsolationPolicy;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.instance.LeaseHolder;
import io.mycelium.api.Version;
import io.mycelium.runtime.memory.MemoryFigure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Writes the lines of the attempts in other slots to the node's folder of logs. */
public record LoggedSlots(Slots slots, LogFolder folder) implements Slots {
  @Override
  public Loaded load(Wanted wanted) {
    return new Slot(slots.load(wanted), folder);
  }

  @Override
  public Optional<String> refusal(Wanted wanted) {
    return slots.refusal(wanted);
  }

  @Override
  public Demand demand(Wanted wanted) {
    return slots.demand(wanted);
  }

  private record Slot(Loaded slot, LogFolder folder) implements Loaded {
    @Override
    public SlotTasks tasks() {
      return (task, attempt, operation, input, listener) ->
          slot.tasks()
              .run(
                  task,
                  attempt,
                  operation,
                  input,
                  new Listener(listener, folder.open(new LeaseHolder(task, attempt))));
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
      return slot.died();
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

  private record Listener(SlotTasks.Listener runner, AttemptLogs.Log log)
      implements SlotTasks.Listener {
    @Override
    public void progress(double fraction, String message) {
      runner.progress(fraction, message);
    }

    @Override
    public void status(String json) {
      runner.status(json);
    }

    @Override
    public void log(String line) {
      log.append(line);
    }

    @Override
    public void succeeded(byte[] result) {
      var _ = log.close();
      runner.succeeded(result);
    }

    @Override
    public void failed(String reason) {
      var _ = log.close();
      runner.failed(reason);
    }

    @Override
    public void cancelled() {
      var _ = log.close();
      runner.cancelled();
    }
  }
}
