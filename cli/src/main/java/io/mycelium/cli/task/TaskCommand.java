package io.mycelium.cli.task;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The verbs of tasks. */
@Command(
    name = "task",
    description = "Submits, cancels, repeats and erases tasks, and gets their logs and outputs.",
    mixinStandardHelpOptions = true,
    subcommands = {
      TaskSubmitCommand.class,
      TaskCancelCommand.class,
      TaskRetryCommand.class,
      TaskRerunCommand.class,
      TaskLogsCommand.class,
      TaskOutputCommand.class,
      TaskEraseCommand.class
    })
public final class TaskCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "missing command: submit, cancel, retry, rerun, logs, output or erase");
  }
}
