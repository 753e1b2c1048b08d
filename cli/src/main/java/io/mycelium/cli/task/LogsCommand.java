package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.routes.TasksApi.LogLineFacts;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Searches the logs of all listed tasks. */
@Command(name = "logs", description = "Searches the logs of tasks on all nodes.")
public final class LogsCommand extends FleetCommand {

  @Mixin private final LogOptions lines = new LogOptions();

  @Option(
      names = "--component",
      paramLabel = "NAME",
      description = "Searches only the tasks of this component.")
  private String component = "";

  @Option(
      names = "--grep",
      paramLabel = "TEXT",
      description = "Shows only lines that contain this text, in the same case.")
  private String text = "";

  /** For each node that did not answer, the number of its attempts whose logs were not read. */
  private final Map<String, Integer> unread = new TreeMap<>();

  private boolean found;

  @Override
  public Integer call() {
    Instant since = lines.since();
    var _ =
        new FleetClient(fleet.client()).searchLogs(component, text, since).allMatch(this::print);
    unread.forEach(
        (node, attempts) ->
            note(
                TerminalText.line(
                    "mycelium: %s did not answer, and no other node has the logs of %d of its attempts; see 'mycelium get nodes'"
                        .formatted(output.display().named(node), attempts))));
    if (!found && unread.isEmpty()) {
      note("No log lines found.");
    }
    return ExitCodes.of(unread.isEmpty());
  }

  private boolean print(Resource item) {
    JsonNode json = Json.MAPPER.valueToTree(item);
    LogLineFacts line = Answers.facts(json, LogLineFacts.class);
    if (LogLineFacts.UNREACHABLE.equals(line.notice())) {
      unread.merge(line.node(), 1, Integer::sum);
      return true;
    }
    found = true;
    print(
        output.each(
            json,
            _ ->
                "%s%s/%s: %s"
                    .formatted(lines.time(line), line.task(), line.attempt(), line.line())));
    return !out().checkError();
  }
}
