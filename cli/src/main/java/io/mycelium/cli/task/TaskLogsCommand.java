package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.TasksApi;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows what a task has logged. */
@Command(name = "logs", description = "Shows a task's log.", mixinStandardHelpOptions = true)
final class TaskLogsCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();

  @Mixin private final OutputOptions output = new OutputOptions();

  @Parameters(paramLabel = "TASK")
  private String task = "";

  @Option(names = "--wait", description = "Keeps printing new lines until the task ends.")
  private boolean wait;

  @Override
  public Integer call() {
    ApiClient client = fleet.client();
    PrintWriter out = spec.commandLine().getOut();
    var log = TasksApi.GET_TASK_LOG.at(Names.whole(client, ResourceKind.TASKS, task));
    if (wait) {
      client.follow(log, line -> print(out, line));
    } else {
      client.json(log).path("items").forEach(line -> print(out, line));
    }
    return ExitCodes.DONE;
  }

  private boolean print(PrintWriter out, JsonNode line) {
    out.println(output.each(line, one -> Names.fact(one, "line")));
    out.flush();
    return !out.checkError();
  }
}
