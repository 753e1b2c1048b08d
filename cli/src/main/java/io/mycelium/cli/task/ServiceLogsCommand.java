package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.Outages;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.FeedPage;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.client.ServiceClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ServicesApi.ListedReplicaFacts;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.fleet.routes.TasksApi.LogLineFacts;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the logs of a service's replicas. */
@Command(
    name = "logs",
    description =
        "Shows the logs of a service's replicas, also of the last 20 that have stopped or failed.")
public final class ServiceLogsCommand extends FleetCommand {
  private static final Duration POLL = Duration.ofSeconds(1);

  @Mixin private final LogOptions lines = new LogOptions();

  @Parameters(paramLabel = "NAME", description = "The service's whole name.")
  private String service = "";

  @Option(
      names = {"-f", "--follow"},
      description = "Keeps printing new lines, also of new replicas, until the service is removed.")
  private boolean follow;

  @Option(
      names = "--tail",
      paramLabel = "LINES",
      description = "Shows only the last lines of all replicas together.")
  private @Nullable Long tail;

  private boolean isIncomplete;

  @Override
  public Integer call() {
    if (tail != null && tail < 0) {
      throw usage("--tail is %d; give 0 or more lines".formatted(tail));
    }
    ServiceLog log = new ServiceLog(new LogQuery(0, 0, tail, lines.since()), follow);
    ApiClient first = fleet.client();
    boolean goesOn = read(log, first, new ServiceClient(first).replicas(service)) && follow;
    Outages outages = new Outages(fleet, this::warn);
    while (goesOn) {
      Polling.pause(POLL);
      goesOn = outages.ask(client -> readOn(log, client)).orElse(true);
    }
    return isIncomplete && !follow ? ExitCodes.FAILED : ExitCodes.DONE;
  }

  private boolean readOn(ServiceLog log, ApiClient client) {
    try {
      return read(log, client, new ServiceClient(client).replicas(service));
    } catch (RefusedException e) {
      if (!ApiError.NOT_FOUND.caused(e)) {
        throw e;
      }
      var _ = read(log, client, List.of());
      warn("service %s was removed".formatted(service));
      return false;
    }
  }

  private boolean read(ServiceLog log, ApiClient client, List<ListedReplicaFacts> replicas) {
    return log.read(replicas, (task, query) -> page(client, task, query), this::print);
  }

  /** A task may not be submitted yet, or belong to a component that the token may not use. */
  private FeedPage page(ApiClient client, String task, LogQuery query) {
    try {
      FeedPage page = client.send(TasksApi.logOf(task, query));
      isIncomplete |=
          page.items().stream()
              .anyMatch(
                  line -> LogLineFacts.UNREACHABLE.equals(line.as(LogLineFacts.class).notice()));
      return page;
    } catch (RefusedException e) {
      if (ApiError.FORBIDDEN.caused(e)) {
        warn("the log of %s is left out: %s".formatted(task, e.getMessage()));
      } else if (!ApiError.NOT_FOUND.caused(e)) {
        throw e;
      }
      return new FeedPage(List.of(), query.after(), true);
    }
  }

  private boolean print(Resource item) {
    JsonNode json = Json.MAPPER.valueToTree(item);
    LogLineFacts line = Answers.facts(json, LogLineFacts.class);
    print(output.each(json, _ -> "%s%s: %s".formatted(lines.time(line), line.task(), line.line())));
    return !out().checkError();
  }

  private void warn(String text) {
    note(TerminalText.line("mycelium: " + text));
  }
}
