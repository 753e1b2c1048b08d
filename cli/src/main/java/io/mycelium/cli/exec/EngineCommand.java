package io.mycelium.cli.exec;

import io.mycelium.api.TaskId;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.output.ExitCodes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands through which a workflow engine uses the fleet as its cluster. */
@Command(
    name = "engine",
    description = "Runs the jobs of a workflow engine, such as Snakemake or Cromwell.",
    subcommands = {
      EngineSubmitCommand.class,
      EngineStatusCommand.class,
      SnakemakeProfileCommand.class
    })
public final class EngineCommand extends CommandGroup {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @Command(name = "cancel", description = "Cancels jobs; those that have ended are skipped.")
  int cancel(
      @Mixin FleetCommand verb, @Parameters(paramLabel = "TASK", arity = "1..*") List<String> names)
      throws IOException {
    Connection connection = new Connection(verb, PATIENCE);
    for (String name : names) {
      TaskId id = verb.checked(() -> new TaskId(name));
      if (JobRecords.here().outcome(id).isEmpty()) {
        var _ =
            connection.outlasting(
                () -> {
                  connection.cancel(id);
                  return id;
                });
      }
    }
    return ExitCodes.DONE;
  }
}
