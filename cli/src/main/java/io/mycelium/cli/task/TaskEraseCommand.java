package io.mycelium.cli.task;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.fleet.routes.TasksApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Erases a task. It takes no prefix of an id, since a mistake can't be undone. */
@Command(
    name = "erase",
    description =
        "Destroys the input, result, files and logs of an ended task, a job's item, or a pipeline's run with its steps, for good. It must have been submitted with tasks.erasable on.")
final class TaskEraseCommand extends FleetCommand {

  @Parameters(paramLabel = "TASK", description = "Its whole id.")
  private String task = "";

  @Option(names = "--all", description = "Also erases sealed tasks that had this id.")
  private boolean all;

  @Override
  public Integer call() {
    return Erasing.run(
        this, TasksApi.ERASE_TASK.at(task).query("all", all ? true : null), "task " + task);
  }
}
