package io.mycelium.cli.journal;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.journal.JournalMigration;
import io.mycelium.machine.warden.OrphanNodes;
import io.mycelium.machine.warden.WardenClient;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Moves the journal to another store. */
@Command(
    name = "migrate",
    description =
        "Copies the journal of a stopped fleet to another store, verifies the copy, and switches"
            + " the fleet to it. Run it again to resume, and then on each other member.")
final class JournalMigrateCommand extends FleetCommand {

  @Option(
      names = "--to",
      required = true,
      paramLabel = "ADDRESS",
      description = "postgresql://USER@HOST/DATABASE, cassandra://HOST/KEYSPACE, or 'embedded'.")
  private String address = "";

  @Override
  public Integer call() {
    Path data = fleet.data();
    if (WardenClient.find(data).isPresent() || !OrphanNodes.of(data).nodes().isEmpty()) {
      throw new RefusedException(
          "the fleet in %s is running; stop it with 'mycelium down' first".formatted(data));
    }
    String done = withProgress("migrate: ", status -> JournalMigration.run(data, address, status));
    Resource made = new Resource(data.toString(), Map.of("result", done));
    return done(made, done);
  }
}
