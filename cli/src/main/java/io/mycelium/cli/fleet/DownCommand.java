package io.mycelium.cli.fleet;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.warden.FleetProcesses;
import io.mycelium.machine.warden.OrphanNodes;
import io.mycelium.machine.warden.WardenClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** Stops a fleet on this machine. */
@Command(name = "down", description = "Stops the fleet on this machine and keeps its data.")
public final class DownCommand extends FleetCommand {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Override
  public Integer call() throws InterruptedException {
    Optional<WardenClient> warden = WardenClient.find(fleet.data());
    if (warden.isPresent()) {
      stop(warden.get());
    } else {
      endWithoutWarden();
    }
    String data = fleet.data().toString();
    Resource stopped = new Resource(data, Map.of("state", "down"));
    return done(stopped, "the fleet in %s is down".formatted(data));
  }

  private static void stop(WardenClient warden) {
    warden.order("stop", "");
    if (!warden.awaitEnd(LIMIT)) {
      throw new RefusedException(
          "the warden (process %d) still runs after %d s"
              .formatted(warden.state().pid(), LIMIT.toSeconds()));
    }
  }

  private void endWithoutWarden() throws InterruptedException {
    OrphanNodes orphans = OrphanNodes.of(fleet.data());
    List<ProcessHandle> unlisted =
        FleetProcesses.of(fleet.data()).stream()
            .filter(it -> orphans.nodes().stream().noneMatch(node -> node.pid() == it.pid()))
            .toList();
    if (orphans.nodes().isEmpty() && unlisted.isEmpty()) {
      throw new RefusedException("no fleet runs in " + fleet.data());
    }
    if (!unlisted.isEmpty()) {
      err()
          .printf("stopping the processes %s, which warden.json does not list%n", unlisted)
          .flush();
      FleetProcesses.end(unlisted);
    }
    if (!orphans.nodes().isEmpty()) {
      end(orphans);
    }
  }

  private void end(OrphanNodes orphans) {
    note(
        "the warden has died; stopping the remaining processes: "
            + orphans.nodes().stream()
                .map(node -> "%s (process %d)".formatted(node.name(), node.pid()))
                .collect(Collectors.joining(", ")));
    orphans.end();
  }
}
