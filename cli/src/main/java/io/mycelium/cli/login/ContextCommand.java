package io.mycelium.cli.login;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.Context;
import io.mycelium.cli.client.Contexts;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists and chooses the contexts that {@code login} has stored. */
@Command(
    name = "context",
    description = "Lists the fleets you are logged in to, and switches between them.",
    mixinStandardHelpOptions = true)
public final class ContextCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing command: list or use");
  }

  @Command(name = "list", description = "Lists the contexts.", mixinStandardHelpOptions = true)
  int list(@Mixin OutputOptions output) {
    Contexts contexts = Contexts.ofUser();
    List<Resource> items = new ArrayList<>();
    items.add(shown(Contexts.LOCAL, List.of(), contexts));
    for (Context each : contexts.all()) {
      items.add(shown(each.name(), each.urls(), contexts));
    }
    spec.commandLine()
        .getOut()
        .println(output.list(Json.MAPPER.valueToTree(items), List.of("name", "current", "urls")));
    return ExitCodes.DONE;
  }

  private static Resource shown(String name, List<URI> urls, Contexts contexts) {
    return new Resource(
        name, Map.of("name", name, "current", name.equals(contexts.current()), "urls", urls));
  }

  @Command(
      name = "use",
      description = "Makes a context the current one.",
      mixinStandardHelpOptions = true)
  int use(
      @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = "A context, or local for the fleet directory.")
          String name) {
    Contexts contexts = Contexts.ofUser();
    contexts.use(name);
    JsonNode current = Json.MAPPER.valueToTree(new Resource(name, Map.of("current", true)));
    spec.commandLine()
        .getOut()
        .println(output.done(current, "the current context is " + contexts.current()));
    return ExitCodes.DONE;
  }
}
