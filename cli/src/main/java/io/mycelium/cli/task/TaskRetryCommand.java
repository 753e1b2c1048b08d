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
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a failed or cancelled task again. */
@Command(name = "retry", description = "Runs a failed or cancelled task again, under the same id.")
final class TaskRetryCommand extends FleetCommand {

  @Mixin private final TaskWaiting waiting = new TaskWaiting();

  @Option(
      names = "--force",
      description = "Starts it although an attempt may still run under on-cut-off.")
  private boolean force;

  @Parameters(paramLabel = "TASK")
  private String task = "";

  @Override
  public Integer call() {
    ApiClient client = fleet.client();
    JsonNode answer =
        client.json(
            TasksApi.RETRY_TASK
                .at(Names.whole(client, ResourceKind.TASKS, task))
                .query("force", force ? true : null));
    TaskId whole = new TaskId(Answers.name(answer));
    if (waiting.isWanted()) {
      answer = waiting.await(client, whole, Unfinished.task(whole, fleet), err());
    }
    show(answer);
    if (!waiting.isWanted() && !output.isForPrograms()) {
      Unfinished.task(whole, fleet).print(err());
    }
    boolean good = !waiting.isWanted() || new Task(answer).hasSucceeded();
    return ExitCodes.of(good);
  }
}
