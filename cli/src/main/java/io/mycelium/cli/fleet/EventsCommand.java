package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.AuditApi;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the fleet's events, oldest first. */
@Command(name = "events", description = "Prints the event log, oldest first.")
public final class EventsCommand extends FleetCommand {
  private static final int PAGE = 500;

  @Option(names = "--follow", description = "Keeps printing new events until interrupted.")
  private boolean follow;

  @Option(names = "--after", paramLabel = "INDEX", description = "Only events after this index.")
  private long after;

  @Option(
      names = "--id",
      paramLabel = "PREFIX",
      description = "Only events whose entity id has this prefix.")
  private String id = "";

  @Option(
      names = "--on",
      paramLabel = "NODE",
      description = "Only events of this node and its instances, and events that name it.")
  private @Nullable String on;

  @Option(names = "--wide", description = "Prints all fields of each event, without cutting lines.")
  private boolean wide;

  @Override
  public Integer call() {
    ApiClient client = fleet.client();
    if (on == null && !output.isForPrograms()) {
      fleet.nodeHint("see only its events").ifPresent(this::note);
    }
    var events =
        AuditApi.LIST_EVENTS
            .at()
            .query("limit", PAGE)
            .query("id", id)
            .query("node", on == null ? null : fleet.nodeId(on));
    if (follow) {
      client.follow(events.query("after", after), this::print);
      return ExitCodes.DONE;
    }
    long from = after;
    while (true) {
      JsonNode page = client.json(events.query("after", from));
      long next = page.path("next").asLong();
      for (JsonNode event : Answers.items(page)) {
        if (!print(event)) {
          return ExitCodes.DONE;
        }
      }
      if (next <= from) {
        return ExitCodes.DONE;
      }
      from = next;
    }
  }

  private boolean print(JsonNode event) {
    print(output.each(event, this::line));
    return !out().checkError();
  }

  private String line(JsonNode event) {
    return wide
        ? EventLine.wide(event)
        : EventLine.fitted(event, output.display(), TerminalText.columns(), ZoneId.systemDefault());
  }
}
