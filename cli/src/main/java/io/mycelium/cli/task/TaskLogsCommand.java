package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.fleet.routes.TasksApi.LogLineFacts;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows a task's log. */
@Command(name = "logs", description = "Shows a task's log.")
final class TaskLogsCommand extends FleetCommand {

  @Parameters(paramLabel = "TASK")
  private String task = "";

  @Option(
      names = {"-f", "--wait", "--follow"},
      description = "Keeps printing new lines until the task ends.")
  private boolean follow;

  @Option(
      names = "--attempt",
      paramLabel = "NUMBER",
      description = "Shows this attempt (default: the latest).")
  private @Nullable Long attempt;

  @Option(names = "--tail", paramLabel = "LINES", description = "Shows only the last lines.")
  private @Nullable Long tail;

  @Mixin private final LogOptions lines = new LogOptions();

  /** Whether the output ends with the notice that the log can't be read. */
  private boolean isUnreachable;

  /** Whether the output has a line of the program, and not only notices. */
  private boolean hasPrinted;

  @Override
  public Integer call() {
    if ((attempt != null && attempt < 1) || (tail != null && tail < 0)) {
      throw usage(
          tail != null && tail < 0
              ? "--tail is %d; give 0 or more lines".formatted(tail)
              : "--attempt is %d; attempts are counted from 1".formatted(attempt));
    }
    LogQuery query = new LogQuery(attempt == null ? 0 : attempt, 0, tail, lines.since());
    ApiClient client = fleet.client();
    String name = Names.whole(client, ResourceKind.TASKS, task);
    TaskId id = idOf(name);
    if (follow) {
      follow(client, id, query);
    } else {
      var _ =
          new FleetClient(client)
              .logItems(id, query)
              .allMatch(line -> print(Json.MAPPER.valueToTree(line)));
    }
    if (!hasPrinted && new FleetClient(client).task(id).filter(EarlierWork::isErased).isPresent()) {
      note("Task %s was erased, and with it its log.".formatted(id));
    }
    return isUnreachable ? ExitCodes.FAILED : ExitCodes.DONE;
  }

  private void follow(ApiClient client, TaskId id, LogQuery query) {
    Supplier<Boolean> printing =
        () -> {
          client.follow(TasksApi.logOf(id, query), this::print);
          return !out().checkError();
        };
    if (new FleetClient(client).task(id).filter(known -> !known.hasEnded()).isEmpty()) {
      var _ = printing.get();
      return;
    }
    Unfinished unfinished =
        Unfinished.task(
            id, "task logs %s --follow".formatted(FleetOptions.word(id.value())), fleet);
    if (!unfinished.during(err(), printing)) {
      unfinished.print(err());
    }
  }

  private static TaskId idOf(String name) {
    try {
      return new TaskId(Names.part(name));
    } catch (IllegalArgumentException e) {
      throw new RefusedException(
          "there is no task '%s'; see 'mycelium get tasks'".formatted(name), e);
    }
  }

  private boolean print(JsonNode json) {
    LogLineFacts line = Answers.facts(json, LogLineFacts.class);
    hasPrinted |= line.notice() == null;
    isUnreachable = LogLineFacts.UNREACHABLE.equals(line.notice());
    print(output.each(json, _ -> lines.time(line) + line.line()));
    return !out().checkError();
  }
}
