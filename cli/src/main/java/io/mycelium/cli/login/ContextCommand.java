package io.mycelium.cli.login;

import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.client.Context;
import io.mycelium.cli.client.Contexts;
import io.mycelium.fleet.api.Resource;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists and chooses the contexts that {@code login} has stored. */
@Command(
    name = "context",
    description = "Lists the fleets you are logged in to, and switches between them.")
public final class ContextCommand extends CommandGroup {

  public ContextCommand() {
    super("list or use");
  }

  @Command(name = "list", description = "Lists the contexts.")
  int list(@Mixin OutputCommand verb) {
    Contexts contexts = Contexts.ofUser();
    List<Resource> items = new ArrayList<>();
    items.add(shown(Contexts.LOCAL, List.of(), contexts));
    for (Context each : contexts.all()) {
      items.add(shown(each.name(), each.urls(), contexts));
    }
    return verb.list(items, List.of("name", "current", "urls"));
  }

  private static Resource shown(String name, List<URI> urls, Contexts contexts) {
    return new Resource(
        name, Map.of("name", name, "current", name.equals(contexts.current()), "urls", urls));
  }

  @Command(name = "use", description = "Makes a context the current one.")
  int use(
      @Mixin OutputCommand verb,
      @Parameters(paramLabel = "NAME", description = "A context, or local for the fleet directory.")
          String name) {
    Contexts contexts = Contexts.ofUser();
    contexts.use(name);
    Resource current = new Resource(name, Map.of("current", true));
    return verb.done(current, "the current context is " + contexts.current());
  }
}
