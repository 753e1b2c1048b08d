package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.Ticker;
import io.mycelium.fleet.routes.NodesApi;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** What components hold in the memory of one node. */
@Command(
    name = "memory",
    description = "Shows the memory that components use on a node.",
    mixinStandardHelpOptions = true)
public final class MemoryCommand implements Runnable {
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

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing command: list or measure");
  }

  @Command(
      name = "list",
      description =
          "Lists the slots. For one component, shows each figure with its method and"
              + " margin of error.",
      mixinStandardHelpOptions = true)
  int list(
      @Mixin FleetOptions fleet,
      @Mixin OutputOptions output,
      @Parameters(paramLabel = "COMPONENT", arity = "0..1") @Nullable String component) {
    JsonNode report = fleet.clientOfOneNode("memory usage").json(NodesApi.GET_MEMORY.at());
    spec.commandLine()
        .getOut()
        .println(
            component == null
                ? output.report(report, SLOTS)
                : output.list(figures(report.path("items"), component), FIGURES));
    return ExitCodes.DONE;
  }

  private static ArrayNode figures(JsonNode slots, String component) {
    ArrayNode all = Json.MAPPER.createArrayNode();
    for (JsonNode slot : slots) {
      if (Names.fact(slot, "component").equals(component)) {
        for (JsonNode figure : slot.path("facts").path("figures")) {
          ObjectNode facts = all.addObject().putObject("facts");
          facts.put("component", component);
          facts.set("generation", slot.path("facts").path("generation"));
          figure.properties().forEach(fact -> facts.set(fact.getKey(), fact.getValue()));
        }
      }
    }
    return all;
  }

  @Command(
      name = "measure",
      description = "Measures the heap that each slot retains; pauses the node for about a second.",
      mixinStandardHelpOptions = true)
  int measure(@Mixin FleetOptions fleet, @Mixin OutputOptions output) {
    PrintWriter err = spec.commandLine().getErr();
    JsonNode answer =
        Ticker.during(
            status -> {
              status.accept("writing and analysing a heap dump");
              return fleet.clientOfOneNode("memory usage").json(NodesApi.MEASURE_HEAP.at());
            },
            new ProgressLines(err, "measure: "));
    spec.commandLine().getOut().println(output.one(answer));
    return ExitCodes.DONE;
  }
}
