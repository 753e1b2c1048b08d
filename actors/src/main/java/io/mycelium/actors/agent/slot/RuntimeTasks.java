package io.mycelium.actors.agent.slot;

import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.distribution.extension.HealthCheck;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.health.CheckedAttempt;
import io.mycelium.runtime.mask.ReadSecrets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Runs attempts in a loaded component, with their settings and their health checks. No update and
 * no failure leaves it with a secret.
 *
 * @param checks by operation
 * @param fixedPort the port of a checked attempt; 0 for any
 * @param explained adds a remedy to the reason of a failure
 */
record RuntimeTasks(
    LoadedSlot component,
    Map<String, HealthCheck> checks,
    int fixedPort,
    UnaryOperator<String> explained,
    ReadSecrets secrets,
    BaselineSettings settings,
    StartedComponents started)
    implements SlotTasks {

  @Override
  public RunningTask run(AttemptSpec attempt) {
    Supplier<Optional<String>> conflicts = settings.conflicts(attempt.options().baseline());
    Optional<String> conflict = conflicts.get();
    // A program that still runs must be adopted, and fails at its end.
    if (conflict.isPresent() && !attempt.resumes()) {
      return RunningTask.ended(AttemptResult.failed(conflict.get()));
    }
    RunningTask running = start(attempt);
    CompletableFuture<AttemptResult> reported = new CompletableFuture<>();
    var _ =
        running
            .result()
            .thenAccept(
                result -> {
                  if (!started.isSilenced(component)) {
                    reported.complete(result.with(checked(result.outcome(), conflicts)));
                  }
                });
    return new Reported(running, reported);
  }

  private RunningTask start(AttemptSpec wanted) {
    try {
      AttemptSpec attempt =
          wanted
              .withSettings(settings.values(wanted.options().baseline()))
              .reportingTo(update -> wanted.listener().tell(masked(update)));
      HealthCheck check = checks.get(attempt.operation());
      return check == null
          ? component.run(attempt)
          : CheckedAttempt.start(component::run, attempt.on(fixedPort), check);
    } catch (RejectedExecutionException | IllegalArgumentException e) {
      return RunningTask.ended(AttemptResult.refused(e));
    }
  }

  private AttemptUpdate masked(AttemptUpdate update) {
    return switch (update) {
      case AttemptUpdate.Progress(double fraction, String message) ->
          new AttemptUpdate.Progress(fraction, secrets.masked(message));
      case AttemptUpdate.Status(String json) -> new AttemptUpdate.Status(secrets.maskedJson(json));
      // The attempt of a program has masked its log already.
      case AttemptUpdate.Line(String text) ->
          settings.isProgram() ? update : new AttemptUpdate.Line(secrets.masked(text));
      case AttemptUpdate.Checked(int port, boolean healthy, String problem) ->
          new AttemptUpdate.Checked(port, healthy, secrets.masked(problem));
      case AttemptUpdate.Declared _, AttemptUpdate.UsedState _ -> update;
    };
  }

  private TaskOutcome checked(TaskOutcome outcome, Supplier<Optional<String>> conflicts) {
    return switch (outcome) {
      // The attempt of a program has checked its output against its own secrets.
      case TaskOutcome.Succeeded(byte[] result)
          when !settings.isProgram() && secrets.areIn(result) ->
          new TaskOutcome.Failed(
              FailureCode.marked(
                  "invalid-result",
                  "the result has a secret or a part of one, and every viewer could read it: leave it out, or write it to an output file if others may read the value"));
      case TaskOutcome.Succeeded _ -> conflicts.get().map(this::failed).orElse(outcome);
      case TaskOutcome.Failed(String reason) -> failed(reason);
      case TaskOutcome.Cancelled _ -> outcome;
    };
  }

  private TaskOutcome failed(String reason) {
    return new TaskOutcome.Failed(explained.apply(secrets.maskedReason(reason)));
  }

  /** An attempt with the result that may leave the slot. */
  private record Reported(RunningTask running, CompletableFuture<AttemptResult> result)
      implements RunningTask {
    @Override
    public void cancel() {
      running.cancel();
    }

    @Override
    public boolean hasStarted() {
      return running.hasStarted();
    }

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
  }
}
