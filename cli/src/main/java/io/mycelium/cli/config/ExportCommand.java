package io.mycelium.cli.config;

import io.mycelium.cli.audit.TimeConverter;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.ConfigClient;
import io.mycelium.fleet.routes.FleetFileApi;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints the fleet as a file. */
@Command(
    name = "export",
    description = "Prints the fleet file for the present or a past time.",
    mixinStandardHelpOptions = true)
public final class ExportCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = "A past time. " + TimeConverter.HELP,
      converter = TimeConverter.class)
  private @Nullable Instant time;

  @Option(names = "--schema", description = "Prints the file's JSON schema instead, for editors.")
  private boolean schema;

  @Override
  public Integer call() {
    ApiClient client = fleet.client();
    spec.commandLine()
        .getOut()
        .println(
            schema
                ? client.json(FleetFileApi.GET_SCHEMA.at()).toPrettyString()
                : YamlRecords.write(new ConfigClient(client).export(time)).stripTrailing());
    return ExitCodes.DONE;
  }
}
