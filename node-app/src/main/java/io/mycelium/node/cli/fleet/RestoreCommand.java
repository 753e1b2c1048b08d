package io.mycelium.node.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.FileTree;
import io.mycelium.node.api.Resource;
import io.mycelium.node.api.http.Json;
import io.mycelium.node.backup.FleetRestore;
import io.mycelium.node.cli.client.FleetOptions;
import io.mycelium.node.cli.output.ExitCodes;
import io.mycelium.node.cli.output.OutputOptions;
import io.mycelium.node.journal.CassandraSetup;
import io.mycelium.node.journal.JournalMigration;
import io.mycelium.node.operator.Ticker;
import io.mycelium.node.operator.WardenException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Makes a fleet directory of a backup. */
@Command(
    name = "restore",
    description = "Restores a backup into a new fleet directory; start the fleet with 'up'.",
    mixinStandardHelpOptions = true)
public final class RestoreCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();

  @Mixin private final OutputOptions output = new OutputOptions();

  @Parameters(paramLabel = "FILE", description = "A file written by 'backup'.")
  private Path file = Path.of("");

  @Option(
      names = "--journal",
      paramLabel = "ADDRESS",
      description =
          "Restores the event log into an empty keyspace, cassandra://HOST:PORT/KEYSPACE (default:"
              + " into an embedded journal).")
  private @Nullable String journal;

  @Override
  public Integer call() {
    PrintWriter err = spec.commandLine().getErr();
    String done =
        Ticker.during(
            this::restore,
            text -> {
              err.println("restore: " + text);
              err.flush();
            });
    JsonNode made =
        Json.MAPPER.valueToTree(new Resource(fleet.data().toString(), Map.of("holds", done)));
    spec.commandLine().getOut().println(output.done(made, "restored " + done));
    return ExitCodes.DONE;
  }

  private String restore(Consumer<String> status) {
    Path data = fleet.data();
    if (journal != null) {
      // A malformed address or a missing driver is refused before the long part.
      var _ = CassandraSetup.settings(data, journal);
    }
    String restored = FleetRestore.into(file.toAbsolutePath().normalize(), data, status);
    if (journal == null) {
      return restored;
    }
    try {
      // The restored settings can name files that no backup holds.
      var _ = CassandraSetup.settings(data, journal);
    } catch (WardenException e) {
      throw new WardenException(
          ("the fleet is restored with an embedded journal, because %s; correct that, and finish"
                  + " with 'mycelium journal migrate --to %s --data %s'")
              .formatted(e.getMessage(), journal, data),
          e);
    }
    try {
      var _ = JournalMigration.run(data, journal, status);
      return "%s, with its journal at %s".formatted(restored, journal);
    } catch (WardenException e) {
      discard(data, e);
      throw e;
    }
  }

  /** A refused restore leaves nothing, so that it can be repeated; its copy then resumes. */
  private static void discard(Path data, WardenException refusal) {
    try {
      if (CassandraSetup.current(data).isEmpty()) {
        FileTree.delete(data);
      }
    } catch (IOException e) {
      refusal.addSuppressed(e);
    }
  }
}
