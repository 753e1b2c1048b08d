package io.mycelium.cli.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.machine.journal.CassandraSetup;
import io.mycelium.persistence.cassandra.CassandraSettings;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates a keyspace and the tables of a journal. */
@Command(
    name = "init",
    description =
        "Creates a Cassandra keyspace and the journal's tables, as far as they are missing.",
    mixinStandardHelpOptions = true)
final class JournalInitCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();

  @Mixin private final OutputOptions output = new OutputOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "ADDRESS",
      description =
          "cassandra://HOST:PORT/KEYSPACE. The other settings are read from mycelium.conf in the fleet directory.")
  private @Nullable String address;

  @Option(
      names = "--journal",
      paramLabel = "ADDRESS",
      description = "The address, as 'up' takes it.")
  private @Nullable String journal;

  @Override
  public Integer call() {
    if ((address == null) == (journal == null)) {
      throw new ParameterException(
          spec.commandLine(), "give one address: cassandra://HOST:PORT/KEYSPACE");
    }
    CassandraSettings settings =
        CassandraSetup.settings(fleet.data(), Objects.requireNonNullElse(address, journal));
    String done = CassandraSetup.init(settings);
    JsonNode made =
        Json.MAPPER.valueToTree(new Resource(settings.toString(), Map.of("result", done)));
    spec.commandLine().getOut().println(output.done(made, done));
    return ExitCodes.DONE;
  }
}
