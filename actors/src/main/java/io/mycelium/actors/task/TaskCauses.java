package io.mycelium.actors.task;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;

/** The cause that is stored with the events of each command of a task. */
public final class TaskCauses {

  private TaskCauses() {}

  /** The cause with which a service or resident submits its tasks. */
  public static Cause ofOwner(String principal) {
    return Cause.of(principal, TaskOrigin.Endless.COMMAND);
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
      case TaskCommand.FromRunner _, TaskCommand.FromWorker _ ->
          origin.withCommand("runner-report");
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
