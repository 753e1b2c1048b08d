package io.mycelium.actors.task;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.runtime.HiddenInput;
import java.util.Optional;
import java.util.stream.Stream;

/** The cause that is stored with the events of each command of a task. */
public final class TaskCauses {

  private TaskCauses() {}

  /** The cause with which a service or resident submits its tasks. */
  public static Cause ofOwner(String principal) {
    return Cause.of(principal, TaskOrigin.Endless.COMMAND);
  }

  /**
   * The cause of the events of a runner's report, whose command tells the hidden input of a
   * success. A new field of the event would be lost while a node of the previous version runs.
   */
  public static Cause ofReport(RunnerReport report, Cause origin) {
    return origin.withCommand(
        report instanceof RunnerReport.Succeeded success && success.hiddenInput() != null
            ? commandOf(success.hiddenInput())
            : "runner-report");
  }

  /** The hidden input of the attempt whose success has this cause. */
  public static Optional<HiddenInput> hiddenInputIn(Cause success) {
    return Stream.of(HiddenInput.values())
        .filter(hiddenInput -> commandOf(hiddenInput).equals(success.command()))
        .findFirst();
  }

  private static String commandOf(HiddenInput hiddenInput) {
    return switch (hiddenInput) {
      case MACHINE -> "runner-report-unconfined";
      case STATE -> "runner-report-with-state";
    };
  }

  /** A request brings its own cause; everything else follows from {@code origin}. */
  static Cause of(TaskCommand command, Cause origin) {
    return switch (command) {
      case TaskCommand.Submit submit -> submit.cause();
      case TaskCommand.Cancel cancel -> cancel.cause();
      case TaskCommand.Withdraw withdraw -> withdraw.cause();
      case TaskCommand.Move move -> move.cause();
      case TaskCommand.Retry retry -> retry.cause();
      case TaskCommand.LeaseLost _, TaskCommand.NodeEnded _ -> origin.withCommand("lease-lost");
      case TaskCommand.Offer _ -> origin.withCommand("offer");
      case TaskCommand.Steer _ -> origin.withCommand("steer");
      case TaskCommand.LeaseOutdated _ -> origin.withCommand("lease-outdated");
      case TaskCommand.FromInstance _ -> origin.withCommand("lease-reply");
      case TaskCommand.FromRunner(RunnerReport report) -> ofReport(report, origin);
      case TaskCommand.FromWorker(_, RunnerReport report) -> ofReport(report, origin);
      case TaskCommand.KeepLog _ -> origin.withCommand("keep-log");
      case TaskCommand.TryPlace _ -> origin.withCommand("place");
      case TaskCommand.Tick _ -> origin.withCommand("tick");
      case TaskCommand.KeyRead _ -> origin.withCommand("read-key");
      case TaskCommand.Describe _,
          TaskCommand.Erase _,
          TaskCommand.AwaitEnd _,
          TaskCommand.Wake _,
          TaskCommand.Stop _,
          TaskCommand.Idle _ ->
          origin;
    };
  }
}
