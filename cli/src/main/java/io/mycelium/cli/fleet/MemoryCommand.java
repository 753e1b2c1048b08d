package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.NodesApi.SlotMemoryFacts;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The memory that components use on one node. */
@Command(name = "memory", description = "Shows the memory that components use on a node.")
public final class MemoryCommand extends CommandGroup {
  private static final List<String> SLOTS =
      List.of(
          "component",
          "generation",
          "version",
          "state",
          "users",
          "bytes",
          "classes",
          "heap",
          "arenas",
          "processes");
  private static final List<String> FIGURES =
      List.of("component", "generation", "part", "bytes", "method", "error");

  public MemoryCommand() {
    super("list or measure");
  }

  @Command(
      name = "list",
      description =
          "Lists the slots. For one component, shows each figure with its method and"
              + " margin of error.")
  int list(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "COMPONENT", arity = "0..1") @Nullable String component) {
    JsonNode report = verb.fleet.nodes().named("memory usage").json(NodesApi.GET_MEMORY.at());
    return component == null
        ? verb.report(report, SLOTS)
        : verb.list(figures(Answers.items(report), component), FIGURES);
  }

  private static ArrayNode figures(JsonNode slots, String component) {
    ArrayNode all = Json.MAPPER.createArrayNode();
    for (JsonNode slot : slots) {
      SlotMemoryFacts memory = Answers.facts(slot, SlotMemoryFacts.class);
      if (memory.component().equals(component)) {
        for (JsonNode figure : slot.path("facts").path("figures")) {
          ObjectNode facts = all.addObject().putObject("facts");
          facts.put("component", component);
          facts.put("generation", memory.generation());
          figure.properties().forEach(fact -> facts.set(fact.getKey(), fact.getValue()));
        }
      }
    }
    return all;
  }

  @Command(
      name = "measure",
      description = "Measures the heap that each slot retains; pauses the node for about a second.")
  int measure(@Mixin FleetCommand verb) {
    JsonNode answer =
        withProgress(
            "measure: ",
            status -> {
              status.accept("writing and analysing a heap dump");
              return verb.fleet.nodes().named("memory usage").json(NodesApi.MEASURE_HEAP.at());
            });
    return verb.show(answer);
  }
}
