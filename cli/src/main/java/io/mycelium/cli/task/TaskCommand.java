package io.mycelium.cli.task;

import io.mycelium.cli.base.CommandGroup;
import picocli.CommandLine.Command;

/** The verbs of tasks. */
@Command(
    name = "task",
    description = "Submits, cancels, repeats and erases tasks, and gets their logs and outputs.",
    subcommands = {
      TaskSubmitCommand.class,
      TaskCancelCommand.class,
      TaskRetryCommand.class,
      TaskRerunCommand.class,
      TaskReproduceCommand.class,
      TaskLogsCommand.class,
      TaskOutputCommand.class,
      TaskEraseCommand.class
    })
public final class TaskCommand extends CommandGroup {

  public TaskCommand() {
    super("submit, cancel, retry, rerun, reproduce, logs, output or erase");
  }
}
