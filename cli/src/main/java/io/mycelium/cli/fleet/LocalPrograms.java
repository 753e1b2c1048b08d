package io.mycelium.cli.fleet;

import io.mycelium.fleet.operator.Durations;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import io.mycelium.runtime.supervisor.WatcherReport;
import java.io.File;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The programs on this machine that wait for the fleet, as their folders show them. */
final class LocalPrograms {
  private LocalPrograms() {}

  /** The directories of the machine's nodes; needs no other file of the fleet. */
  static List<Path> nodeFolders(Path data) {
    return Stream.of(
            Objects.requireNonNullElse(data.resolve("nodes").toFile().listFiles(), new File[0]))
        .sorted()
        .map(File::toPath)
        .toList();
  }

  /** One line for each. */
  static List<String> waitingIn(Path data) {
    List<String> lines = new ArrayList<>();
    for (Path node : nodeFolders(data)) {
      for (SupervisedFolder folder : SupervisedFolder.allIn(new NodeFolders(node).attempts())) {
        state(folder)
            .ifPresent(
                state ->
                    lines.add(
                        "%s: the program of task %s (attempt %d) %s"
                            .formatted(
                                node.getFileName(),
                                folder.record().task(),
                                folder.record().attempt(),
                                state)));
      }
    }
    return lines;
  }

  private static Optional<String> state(SupervisedFolder folder) {
    WatcherReport report = folder.report();
    if (!folder.isAdoptable()) {
      return Optional.empty();
    }
    if (report.phase() == WatcherReport.Phase.PAUSED) {
      return Optional.of(
          "has been paused for %s, and resumes if the fleet adopts it"
              .formatted(Durations.text(report.age().truncatedTo(ChronoUnit.SECONDS))));
    }
    return folder.hasOwner()
        ? Optional.empty()
        : Optional.of(
            folder.hasProcesses()
                ? "runs on without its node"
                : "has ended, and its result waits for the fleet");
  }
}
