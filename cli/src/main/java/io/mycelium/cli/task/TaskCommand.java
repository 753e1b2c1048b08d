package io.mycelium.cli.task;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The verbs of tasks. */
@Command(
    name = "task",
    description = "Submits, cancels and retries tasks, and shows their logs.",
    mixinStandardHelpOptions = true,
    subcommands = {
      TaskSubmitCommand.class,
      TaskCancelCommand.class,
      TaskRetryCommand.class,
      TaskLogsCommand.class
    })
public final class TaskCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "missing command: submit, cancel, retry or logs");
  }
}
