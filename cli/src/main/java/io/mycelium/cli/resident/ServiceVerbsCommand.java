package io.mycelium.cli.resident;

import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.task.ServiceLogsCommand;
import io.mycelium.fleet.routes.ServicesApi;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of services. */
@Command(
    name = "service",
    description = "Keeps healthy replicas of a component behind one port.",
    subcommands = {ServiceAddCommand.class, ServiceLogsCommand.class})
public final class ServiceVerbsCommand extends CommandGroup {

  public ServiceVerbsCommand() {
    super("add, logs, restart, rollback, update or remove");
  }

  @Command(
      name = "restart",
      description =
          "Replaces all replicas without a gap, so that they get changed secrets. If the new ones fail, the old ones stay.")
  int restart(
      @Mixin FleetCommand verb,
      @Mixin ReplacementOptions replacement,
      @Parameters(paramLabel = "NAME", description = "The service's whole name.") String name) {
    return replacement.follow(Replacement.RESTART, ServicesApi.RESTART_SERVICE.at(name), verb);
  }

  @Command(
      name = "rollback",
      description =
          "Returns a service to the version and task that it ran before, until a newer version or 'service update'.")
  int rollback(
      @Mixin FleetCommand verb,
      @Mixin ReplacementOptions replacement,
      @Parameters(paramLabel = "NAME", description = "The service's whole name.") String name,
      @Option(
              names = "--to",
              paramLabel = "VERSION",
              description = "A version that it has run (default: the last before this one).")
          @Nullable String version) {
    return replacement.follow(
        Replacement.ROLLBACK, ServicesApi.ROLL_BACK_SERVICE.at(name).query("to", version), verb);
  }

  @Command(
      name = "update",
      description = "Ends a rollback: the service runs what its rule asks for again.")
  int update(
      @Mixin FleetCommand verb,
      @Mixin ReplacementOptions replacement,
      @Parameters(paramLabel = "NAME", description = "The service's whole name.") String name) {
    return replacement.follow(Replacement.UPDATE, ServicesApi.UPDATE_SERVICE.at(name), verb);
  }

  @Command(
      name = "remove",
      description =
          "Closes a service's port, and removes the service when its replicas have ended.")
  int remove(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "NAME", description = "The service's whole name.") String name) {
    return verb.show(ServicesApi.REMOVE_SERVICE.at(name));
  }
}
