package io.mycelium.cli.resident;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.fleet.routes.ServicesApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The verbs of services. */
@Command(
    name = "service",
    description = "Keeps healthy replicas of a component behind one port.",
    mixinStandardHelpOptions = true,
    subcommands = ServiceAddCommand.class)
public final class ServiceVerbsCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing command: add or remove");
  }

  @Command(
      name = "remove",
      description =
          "Closes a service's port, and removes the service when its replicas have ended.",
      mixinStandardHelpOptions = true)
  int remove(
      @Mixin FleetOptions fleet,
      @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = "The service's whole name.") String name) {
    JsonNode answer = fleet.client().json(ServicesApi.REMOVE_SERVICE.at(name));
    spec.commandLine().getOut().println(output.one(answer));
    return ExitCodes.DONE;
  }
}
