package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.LocalNames;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.UndecidedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists the resources of one kind. */
@Command(name = "get", description = "Lists all resources of a kind.")
public final class GetCommand extends FleetCommand {
  private static final Duration WATCH_EVERY = Duration.ofSeconds(1);
  private static final Set<ResourceKind> WITH_AGE =
      Set.of(ResourceKind.NODES, ResourceKind.INSTANCES, ResourceKind.TASKS, ResourceKind.RELEASES);

  @Mixin private final KindParameter what = new KindParameter();
  @Mixin private final ListOptions filters = new ListOptions();

  @Option(
      names = "--watch",
      description = "Prints the list again whenever it changes, until interrupted.")
  private boolean watch;

  @Override
  public Integer call() throws InterruptedException {
    // A node knows of its own downloads only.
    Map<String, ApiClient> clients =
        what.kind() == ResourceKind.SWARMS ? fleet.nodes().each() : Map.of("", fleet.client());
    ArrayNode items = items(clients);
    list(items, columns());
    String shown = comparable(items);
    while (watch) {
      Deadline.pause(WATCH_EVERY);
      items = items(clients);
      String now = comparable(items);
      if (!now.equals(shown)) {
        print("\n" + output.list(items, columns()));
        shown = now;
      }
    }
    return ExitCodes.DONE;
  }

  // A growing age is no change.
  private String comparable(ArrayNode items) {
    return output.list(items, columns().stream().filter(name -> !name.equals("age")).toList());
  }

  private ArrayNode items(Map<String, ApiClient> clients) {
    ArrayNode items = Json.MAPPER.createArrayNode();
    clients.forEach(
        (node, client) -> {
          for (JsonNode item : list(node, client, clients.size() > 1)) {
            if (what.kind() == ResourceKind.SWARMS) {
              Answers.editable(item).put("node", node);
            }
            items.add(item);
          }
        });
    if (what.kind() == ResourceKind.NODES && fleet.context().isEmpty()) {
      LocalNames.of(fleet.data()).addTo(items);
    }
    return items;
  }

  private JsonNode list(String node, ApiClient client, boolean oneOfSeveral) {
    try {
      return filters.items(client, what.kind(), this::note);
    } catch (UndecidedException e) {
      if (!oneOfSeveral) {
        throw e;
      }
      note("%s is left out: %s".formatted(node, e.getMessage()));
      return Json.MAPPER.createArrayNode();
    }
  }

  private List<String> columns() {
    List<String> columns = new ArrayList<>(what.kind().columns());
    if (what.kind() == ResourceKind.NODES) {
      columns.addFirst("name");
    } else if (what.kind() == ResourceKind.SWARMS) {
      columns.add(1, "node");
    } else if (what.kind() == ResourceKind.PROBLEMS) {
      columns.set(columns.indexOf("since"), "age");
    }
    if (WITH_AGE.contains(what.kind())) {
      columns.add(columns.contains("reason") ? columns.indexOf("reason") : columns.size(), "age");
    }
    return columns;
  }
}
