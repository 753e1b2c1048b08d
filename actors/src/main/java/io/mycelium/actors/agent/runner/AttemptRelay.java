package io.mycelium.actors.agent.runner;

import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.runtime.AttemptUsage;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.HiddenInput;
import io.mycelium.runtime.health.Health;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Forwards the callbacks of an attempt to its runner. */
final class AttemptRelay implements SlotTasks.Listener {
  /** One callback. */
  sealed interface Say {
    record Progress(double fraction, String message) implements Say {}

    record Status(String json) implements Say {}

    record Checked(Health health) implements Say {}

    record Line(String text) implements Say {}

    record Declared(String token) implements Say {}

    record UsedState() implements Say {}

    record End(RunnerReport report) implements Say {}
  }

  private final Consumer<Say> runner;
  private final LeaseHolder holder;
  private @Nullable AttemptFiles files;
  private volatile @Nullable AttemptUsage usage;
  private volatile @Nullable HiddenInput hiddenInput;
  private volatile boolean outOfRoom;
  private volatile boolean lost;
  private volatile FailureCode code = FailureCode.OPERATION_FAILED;

  AttemptRelay(LeaseHolder holder, Consumer<Say> runner) {
    this.runner = runner;
    this.holder = holder;
  }

  @Override
  public void stored(AttemptFiles left) {
    files = left;
  }

  @Override
  public void used(AttemptUsage measured) {
    usage = measured;
  }

  @Override
  public void had(HiddenInput input) {
    hiddenInput = input;
    if (input == HiddenInput.STATE) {
      say(new Say.UsedState());
    }
  }

  @Override
  public void outOfRoom() {
    outOfRoom = true;
  }

  @Override
  public void declared(String token) {
    say(new Say.Declared(token));
  }

  @Override
  public void lost() {
    lost = true;
  }

  @Override
  public void progress(double fraction, String message) {
    say(new Say.Progress(fraction, message));
  }

  @Override
  public void status(String json) {
    say(new Say.Status(json));
  }

  @Override
  public void health(Health health) {
    say(new Say.Checked(health));
  }

  @Override
  public void log(String line) {
    say(new Say.Line(line));
  }

  @Override
  public void succeeded(byte[] result) {
    end(
        new RunnerReport.Succeeded(
            holder.task(), holder.attempt(), result, files, usage, hiddenInput));
  }

  @Override
  public void failing(FailureCode why) {
    code = why;
  }

  @Override
  public void failed(String reason) {
    if (lost) {
      end(new RunnerReport.NotRunning(holder.task(), holder.attempt()));
      return;
    }
    String core = FailureCode.markOf(reason).isPresent() ? null : code.text();
    end(
        new RunnerReport.Failed(
            holder.task(), holder.attempt(), reason, files, outOfRoom, core, usage));
  }

  @Override
  public void cancelled() {
    end(new RunnerReport.Cancelled(holder.task(), holder.attempt(), files, false, usage));
  }

  private void end(RunnerReport report) {
    say(new Say.End(report));
  }

  private void say(Say say) {
    runner.accept(say);
  }
}
