package io.mycelium.cli.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.Ticker;
import io.mycelium.machine.journal.JournalMigration;
import io.mycelium.machine.warden.OrphanNodes;
import io.mycelium.machine.warden.WardenClient;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Moves the embedded journal to Cassandra. */
@Command(
    name = "migrate",
    description =
        "Copies the embedded journal of a stopped fleet to Cassandra, verifies the copy, and switches"
            + " the fleet to it. Run it again to resume.",
    mixinStandardHelpOptions = true)
final class JournalMigrateCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();

  @Mixin private final OutputOptions output = new OutputOptions();

  @Option(
      names = "--to",
      required = true,
      paramLabel = "ADDRESS",
      description = "An empty keyspace, as cassandra://HOST:PORT/KEYSPACE.")
  private String address = "";

  @Override
  public Integer call() {
    Path data = fleet.data();
    if (WardenClient.find(data).isPresent() || !OrphanNodes.of(data).nodes().isEmpty()) {
      throw new RefusedException(
          "the fleet in %s is running; stop it with 'mycelium down' first".formatted(data));
    }
    PrintWriter err = spec.commandLine().getErr();
    String done =
        Ticker.during(
            status -> JournalMigration.run(data, address, status),
            new ProgressLines(err, "migrate: "));
    JsonNode made = Json.MAPPER.valueToTree(new Resource(data.toString(), Map.of("result", done)));
    spec.commandLine().getOut().println(output.done(made, done));
    return ExitCodes.DONE;
  }
}
