package io.mycelium.cli.fleet;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.DirectoryOwner;
import io.mycelium.machine.lease.LeaseWatch;
import io.mycelium.machine.warden.FleetProcesses;
import io.mycelium.machine.warden.HandoverReport;
import io.mycelium.machine.warden.OrphanNodes;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.machine.warden.WardenState;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Stops a fleet on this machine. */
@Command(
    name = "down",
    description =
        "Stops the fleet on this machine and keeps its data. A member first hands its last copies of releases and files to other machines.")
public final class DownCommand extends FleetCommand {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(500);

  @Override
  public Integer call() throws InterruptedException {
    List<WardenState.NodeState> nodes =
        WardenState.read(fleet.data()).stream()
            .flatMap(state -> state.nodes().stream())
            .filter(WardenState.NodeState::isRunning)
            .toList();
    Optional<WardenClient> warden = WardenClient.find(fleet.data());
    if (warden.isPresent()) {
      stop(warden.get(), nodes);
    } else {
      endWithoutWarden();
    }
    reported(nodes, HandoverReport::warning).forEach(warning -> note("warning: " + warning));
    String data = fleet.data().toString();
    Resource stopped = new Resource(data, Map.of("state", "down"));
    return done(stopped, "the fleet in %s is down".formatted(data));
  }

  private void stop(WardenClient warden, List<WardenState.NodeState> nodes) {
    warden.order("stop", "");
    Deadline end = Deadline.after(LIMIT);
    Set<String> shown = new HashSet<>();
    while (!warden.awaitEnd(POLL)) {
      if (end.isOver()) {
        throw new RefusedException(
            "the warden (process %d) still runs after %d s"
                .formatted(warden.state().pid(), LIMIT.toSeconds()));
      }
      reported(nodes, HandoverReport::progress).filter(shown::add).forEach(this::note);
    }
  }

  /** One line for each node whose handover has this text. */
  private Stream<String> reported(
      List<WardenState.NodeState> nodes, Function<HandoverReport, String> text) {
    return nodes.stream()
        .flatMap(
            node ->
                HandoverReport.read(node.directory(fleet.data()), node.process())
                    .map(text)
                    .filter(line -> !line.isEmpty())
                    .map(line -> node.name() + ": " + line)
                    .stream());
  }

  private void endWithoutWarden() throws InterruptedException {
    // The owner's files name the processes to kill and the folders to delete.
    DirectoryOwner.require(fleet.data());
    OrphanNodes orphans = OrphanNodes.of(fleet.data());
    List<ProcessHandle> unlisted =
        FleetProcesses.of(fleet.data()).stream()
            .filter(it -> orphans.nodes().stream().noneMatch(node -> node.pid() == it.pid()))
            .toList();
    if (orphans.nodes().isEmpty() && unlisted.isEmpty() && endPrograms() == 0) {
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
    var _ = endPrograms();
  }

  /** Kills the programs that have outlived their nodes, and returns their number. */
  private int endPrograms() {
    return LocalPrograms.nodeFolders(fleet.data()).stream().mapToInt(LeaseWatch::endPrograms).sum();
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
