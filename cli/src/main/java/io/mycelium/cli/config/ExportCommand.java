package io.mycelium.cli.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.TimeConverter;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.fleet.routes.FleetFileApi;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints the fleet as a file. */
@Command(name = "export", description = "Prints the fleet file for the present or a past time.")
public final class ExportCommand extends FleetCommand {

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
    JsonNode answer =
        schema
            ? client.json(FleetFileApi.GET_SCHEMA.at())
            : client.json(FleetFileApi.EXPORT_FLEET.at().query("at", time));
    String text =
        schema
            ? answer.toPrettyString()
            : YamlRecords.write(Records.read(answer, FleetFile.class)).stripTrailing();
    return print(output.isForPrograms() ? output.one(answer) : text);
  }
}
