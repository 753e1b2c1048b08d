package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.distribution.bundle.MemorySize;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.NodesApi;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The bundles on the disk of one node. */
@Command(name = "cache", description = "Shows and manages a node's disk cache of bundles.")
public final class CacheCommand extends CommandGroup {
  private static final String BUNDLE =
      "A name like counter-1.0.0, or a prefix of the bundle's root digest.";

  public CacheCommand() {
    super("list, plan, pin, unpin or remove");
  }

  @Command(name = "list", description = "Lists the cached bundles.")
  int list(@Mixin FleetCommand verb) {
    return verb.report(
        ask(verb, NodesApi.GET_CACHE.at()),
        List.of("bundle", "root", "bytes", "state", "pinned", "last-used"));
  }

  @Command(
      name = "plan",
      description = "Shows which bundles would be evicted, in order, and why the others are kept.")
  int plan(
      @Mixin FleetCommand verb,
      @Option(
              names = "--need",
              paramLabel = "SIZE",
              defaultValue = "0",
              description =
                  "Plans space for a new bundle of this size, for example 200MiB"
                      + " (default: none).")
          String need,
      @Option(
              names = "--component",
              paramLabel = "COMPONENT",
              defaultValue = "",
              description =
                  "Plans space for a bundle of this component, which may have its own"
                      + " limit. The size is that of its newest release, unless --need is given.")
          String component) {
    var plan = NodesApi.PLAN_CACHE.at().query("need", bytes(need)).query("component", component);
    return verb.report(ask(verb, plan), List.of("verdict", "bundle", "bytes", "reason", "why"));
  }

  @Command(
      name = "pin",
      description = "Keeps a bundle in the cache, regardless of its retention time.")
  int pin(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "BUNDLE", description = BUNDLE) String bundle) {
    return verb.show(ask(verb, NodesApi.PIN_BUNDLE.at(bundle)));
  }

  @Command(name = "unpin", description = "Allows a pinned bundle to be deleted again.")
  int unpin(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "BUNDLE", description = BUNDLE) String bundle) {
    return verb.show(ask(verb, NodesApi.UNPIN_BUNDLE.at(bundle)));
  }

  @Command(
      name = "remove",
      description = "Deletes a bundle that is not loaded, pinned or being fetched.")
  int remove(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "BUNDLE", description = BUNDLE) String bundle,
      @Option(
              names = "--force",
              description =
                  "Deletes it even if the retention settings, including min-copies,"
                      + " would keep it.")
          boolean force) {
    return verb.show(ask(verb, NodesApi.REMOVE_BUNDLE.at(bundle).query("force", force)));
  }

  private static JsonNode ask(FleetCommand verb, Call<?, ?> call) {
    return verb.fleet.nodes().named("a cache").json(call);
  }

  private long bytes(String size) {
    try {
      return MemorySize.parse(size);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          line(), "--need '%s' is not a size like 200MiB".formatted(size), e);
    }
  }
}
