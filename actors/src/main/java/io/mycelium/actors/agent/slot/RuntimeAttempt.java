package io.mycelium.actors.agent.slot;

import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.runtime.RunningTask;

/** An attempt in the component runtime, as its runner controls it. */
record RuntimeAttempt(RunningTask running) implements SlotTasks.Running {
  @Override
  public long awaitedBytes() {
    return running.awaitedBytes();
  }

  @Override
  public boolean giveBack() {
    return running.giveBack();
  }

  @Override
  public boolean hasClosedOutputs() {
    return running.hasClosedOutputs();
  }

  @Override
  public void cancel() {
    running.cancel();
  }
}
