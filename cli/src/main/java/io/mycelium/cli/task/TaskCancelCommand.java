package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.routes.TasksApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Tells a task to stop. */
@Command(name = "cancel", description = "Cancels a task.")
final class TaskCancelCommand extends FleetCommand {

  @Mixin private final TaskWaiting waiting = new TaskWaiting();

  @Parameters(paramLabel = "TASK")
  private String task = "";

  @Override
  public Integer call() {
    ApiClient client = fleet.client();
    JsonNode answer =
        client.json(TasksApi.CANCEL_TASK.at(Names.whole(client, ResourceKind.TASKS, task)));
    if (waiting.isWanted()) {
      TaskId whole = new TaskId(Answers.name(answer));
      answer = waiting.await(client, whole, Unfinished.task(whole, fleet), err());
    }
    show(answer);
    boolean good = !waiting.isWanted() || new Task(answer).state().equals("cancelled");
    return ExitCodes.of(good);
  }
}
