package io.mycelium.cli.fleet;

import io.mycelium.cli.output.ExitCodes;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.ClockRecord;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.join.WorkerArchive;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.warden.RestartOrder;
import io.mycelium.persistence.JournalLocation;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Refuses a directory that this program could not start. A warden runs this before a restart. */
@Command(name = RestartOrder.CHECK, hidden = true)
public final class RestartCheckCommand implements Callable<Integer> {
  @Option(names = "--data", required = true)
  private Path data = Path.of("");

  @Override
  public Integer call() {
    FleetDirectory.requireUsable(data);
    FleetDirectory fleet =
        FleetDirectory.open(data)
            .orElseThrow(
                () -> new RefusedException(data + " has lost its fleet.json; put it back"));
    if (!fleet.isWorker()) {
      WorkerArchive.refuseMember(data);
      JournalSetup.requireJournal(fleet);
      JournalSetup.current(data).ifPresent(JournalLocation::requireDriver);
      ClockRecord.requirePlausible(data, InstantSource.system().instant());
    }
    Optional<String> problem =
        SettingsCheck.problem(data).or(() -> SandboxCheck.restartRefusal(fleet));
    if (problem.isPresent()) {
      throw new RefusedException(problem.get());
    }
    return ExitCodes.DONE;
  }
}
