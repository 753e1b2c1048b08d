package io.mycelium.cli.journal;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.fleet.api.Resource;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.persistence.JournalLocation;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates the tables of a journal. */
@Command(
    name = "init",
    description =
        "Creates the journal's tables in PostgreSQL, or its keyspace and tables in Cassandra, unless they exist.")
final class JournalInitCommand extends FleetCommand {

  @Parameters(
      arity = "0..1",
      paramLabel = "ADDRESS",
      description =
          "postgresql://USER@HOST/DATABASE, or cassandra://HOST/KEYSPACE, whose other settings are read from mycelium.conf in the fleet directory.")
  private @Nullable String address;

  @Option(
      names = "--journal",
      paramLabel = "ADDRESS",
      description = "The address, as 'up' takes it.")
  private @Nullable String journal;

  @Override
  public Integer call() {
    if ((address == null) == (journal == null)) {
      throw usage("give one address: postgresql://USER@HOST/DATABASE or cassandra://HOST/KEYSPACE");
    }
    JournalLocation settings =
        JournalSetup.settings(fleet.data(), Objects.requireNonNullElse(address, journal));
    String done = JournalSetup.init(settings);
    Resource made = new Resource(settings.toString(), Map.of("result", done));
    return done(made, done);
  }
}
