package io.mycelium.actors.agent.runner;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.AdoptionTerms;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Translates between the messages of a task and the runtime's records of an attempt. */
final class RunnerMessages {
  private RunnerMessages() {}

  /**
   * The attempt that a task has ordered.
   *
   * @throws IllegalArgumentException if its input is too large, or it is a batch
   */
  static AttemptSpec specOf(RunnerCommand.Start start) {
    if (start.batch()) {
      // COMPAT(0.6): the job of a failed batch gives each item a task.
      throw new IllegalArgumentException(
          "since version 0.5.0, its items run in tasks of their own");
    }
    LeaseHolder holder = start.lease().holder();
    AttemptSpec.Options options =
        new AttemptSpec.Options(
            ListedFiles.entries(start.files()),
            start.sharesSandbox(),
            start.erasable(),
            start.standing(),
            start.standing()
                    && TaskOrigin.claimedBy(holder.task()) instanceof TaskOrigin.Resident own
                ? own.resident()
                : "",
            new AttemptSpec.Claim(
                start.milliCpus(),
                start.memoryBytes(),
                start.priority(),
                start.lane().submitter(),
                start.lane().job()),
            start.settings(),
            adoption(start));
    return AttemptSpec.of(
        holder.task(), holder.attempt(), start.operation(), start.input(), options);
  }

  /** The report of an attempt's end; {@code givenBack} as in {@link RunnerReport.Cancelled}. */
  static RunnerReport reportOf(LeaseHolder holder, AttemptResult result, boolean givenBack) {
    TaskId task = holder.task();
    long attempt = holder.attempt();
    AttemptFiles files = filesOf(result);
    if (givenBack) {
      return new RunnerReport.Cancelled(task, attempt, files, true, null);
    }
    return switch (result.outcome()) {
      case TaskOutcome.Succeeded(byte[] bytes) ->
          new RunnerReport.Succeeded(
              task, attempt, bytes, files, result.usage(), result.hiddenInput());
      case TaskOutcome.Failed _ when result.lost() -> new RunnerReport.NotRunning(task, attempt);
      case TaskOutcome.Failed(String reason) -> {
        String code = FailureCode.markOf(reason).isPresent() ? null : result.code().text();
        yield new RunnerReport.Failed(
            task, attempt, reason, files, result.outOfRoom(), code, result.usage());
      }
      case TaskOutcome.Cancelled() ->
          new RunnerReport.Cancelled(task, attempt, files, false, result.usage());
    };
  }

  private static @Nullable AttemptFiles filesOf(AttemptResult result) {
    TaskFile log = result.log() == null ? null : TaskFile.of(result.log());
    return log == null && result.outputs().isEmpty()
        ? null
        : new AttemptFiles(ListedFiles.files(result.outputs()), log);
  }

  /** A program that nobody adopts is watched too, so that it ends while its node hangs. */
  private static AttemptSpec.@Nullable Adoption adoption(RunnerCommand.Start start) {
    AdoptionTerms terms = start.adoption();
    if (terms == null) {
      return start.offlineMs() > 0
          ? null
          : AttemptSpec.Adoption.never(Duration.ofMillis(start.continueMs()));
    }
    return new AttemptSpec.Adoption(
        terms.resume() != null, Duration.ofMillis(start.continueMs()), terms.lostAfter());
  }
}
