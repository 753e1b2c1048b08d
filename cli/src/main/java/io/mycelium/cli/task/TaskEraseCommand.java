package io.mycelium.cli.task;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.TasksApi;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Erases a task. It takes no prefix of an id, since a mistake can't be undone. */
@Command(
    name = "erase",
    description =
        "Destroys the input, result, files and logs of an ended task for good. The task must have been submitted with tasks.erasable on.")
final class TaskEraseCommand extends FleetCommand {

  @Parameters(paramLabel = "TASK", description = "Its whole id.")
  private String task = "";

  @Override
  public Integer call() {
    ApiClient client = fleet.client();
    Resource answer =
        withProgress(
            "",
            status -> {
              Resource next = client.send(TasksApi.ERASE_TASK.at(task));
              while (!next.as(TasksApi.ErasureFacts.class).done()) {
                status.accept(
                    next.as(TasksApi.ErasureFacts.class).eventsRead()
                        + " events searched for other uses of its files");
                next = client.send(TasksApi.ERASE_TASK.at(task));
              }
              return next;
            });
    TasksApi.ErasureFacts facts = answer.as(TasksApi.ErasureFacts.class);
    List<String> lines = new ArrayList<>();
    lines.add(
        "erased task %s, with %d of its files and logs".formatted(task, facts.deletedFiles()));
    facts
        .keptFiles()
        .forEach(
            (file, user) ->
                lines.add("file %s stays, because %s has it too".formatted(file, user)));
    facts
        .pendingNodes()
        .forEach(
            node ->
                lines.add(
                    "%s did not answer, and deletes its copies when it is back"
                        .formatted(fleet.names().nameOfId().getOrDefault(node, node))));
    return done(answer, String.join("\n", lines));
  }
}
