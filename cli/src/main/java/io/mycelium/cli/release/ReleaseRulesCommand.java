package io.mycelium.cli.release;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.ReleasesApi;
import io.mycelium.fleet.routes.ReleasesApi.PinBody;
import io.mycelium.fleet.routes.ReleasesApi.PolicyBody;
import io.mycelium.fleet.routes.ReleasesApi.UnpinBody;
import io.mycelium.fleet.routes.ResourcesApi;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code release} that choose the versions in use; they need no key. */
public abstract sealed class ReleaseRulesCommand extends ReleaseCopiesCommand
    permits ReleaseCommand {
  ReleaseRulesCommand(String choices) {
    super(choices);
  }

  @Command(
      name = "policy",
      description =
          "Sets a component's update policy: how far and when it is updated automatically.")
  public int policy(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "COMPONENT") String component,
      @Parameters(
              paramLabel = "POLICY",
              description =
                  "manual, patch, minor or always (the newest version, as without a policy).")
          String policy,
      @Option(
              names = "--window",
              paramLabel = "WINDOW",
              description =
                  "A maintenance window, such as 'Mon-Fri 22:00-04:00 Europe/Berlin';"
                      + " may be repeated.")
          @Nullable List<String> windows,
      @Option(
              names = "--from",
              paramLabel = "VERSION",
              description =
                  "The base version for the policy (default: the fleet's current version).")
          @Nullable String from) {
    PolicyBody order =
        new PolicyBody(policy, windows == null ? List.of() : windows, from == null ? "" : from);
    return verb.show(ReleasesApi.SET_UPDATE_POLICY.at(component).body(order));
  }

  @Command(name = "pin", description = "Pins a component to a version: new tasks use no other.")
  public int pin(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "COMPONENT") String component,
      @Parameters(paramLabel = "VERSION") String version,
      @Option(
              names = "--on",
              paramLabel = "NODE",
              description = "On this node only: an id, or a name like node-2.")
          @Nullable String node) {
    PinBody order = new PinBody(version, id(verb.fleet, node));
    return verb.show(ReleasesApi.PIN_VERSION.at(component).body(order));
  }

  @Command(name = "unpin", description = "Removes a pin.")
  public int unpin(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "COMPONENT") String component,
      @Option(
              names = "--on",
              paramLabel = "NODE",
              description = "Removes the pin for this node: an id, or a name like node-2.")
          @Nullable String node) {
    return verb.show(
        ReleasesApi.UNPIN_VERSION.at(component).body(new UnpinBody(id(verb.fleet, node))));
  }

  @Command(
      name = "check",
      description =
          "Lists loaded or cached components that have a newer version, with the update"
              + " decision for each.")
  public int check(@Mixin FleetCommand verb) {
    return verb.list(ResourcesApi.all(ResourceKind.UPDATES), ResourceKind.UPDATES.columns());
  }

  private static String id(FleetOptions fleet, @Nullable String node) {
    return node == null ? "" : fleet.nodeId(node);
  }
}
