package io.mycelium.cli.client;

import io.mycelium.machine.warden.RestartOrder;
import io.mycelium.machine.warden.StartWait;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.machine.warden.WardenState;
import java.io.File;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The nodes of a fleet directory, as its warden knows or has last recorded them. */
public final class LocalNodes {
  private static final long FULL_DISK_BYTES = 16L << 20;

  private LocalNodes() {}

  /** All recorded nodes. */
  public static List<WardenState.NodeState> all(Path data) {
    return WardenClient.find(data)
        .map(WardenClient::nodes)
        .or(() -> WardenState.read(data).map(WardenState::nodes))
        .orElse(List.of());
  }

  /** Why a node takes no requests, and what to do. A worker's problem names its own remedy. */
  public static String standing(Path data, WardenState.NodeState node, boolean worker) {
    String problem = node.problem();
    String why =
        node.isReady()
            ? node.name()
                + (RestartOrder.isUnderWay(data, InstantSource.system())
                    ? " is restarting"
                    : " has died")
            : "%s is %s%s"
                .formatted(node.name(), node.phase(), problem.isEmpty() ? "" : ": " + problem);
    if (node.isHeld()) {
      String when = problem.isEmpty() ? "" : "once that is solved, ";
      return worker && !problem.isEmpty()
          ? why
          : "%s; %s'mycelium node-process release %s' lets it run"
              .formatted(why, when, node.name());
    }
    Path folder = node.directory(data);
    return Stream.of(
            Optional.of(why), StartWait.of(folder, node), fullDisk(folder).or(() -> fullDisk(data)))
        .flatMap(Optional::stream)
        .collect(Collectors.joining("; "));
  }

  /** Why a directory has neither a warden nor a node, and what to do. */
  public static String absence(Path data) {
    return (RestartOrder.isUnderWay(data, InstantSource.system())
                || WardenClient.find(data).isPresent()
            ? "the fleet in %s is restarting; try again in a moment"
            : "no fleet runs in %1$s; start one with 'mycelium up --data %1$s'")
        .formatted(data);
  }

  /** Why each node that is not ready takes no requests. */
  public static String standings(Path data, boolean worker) {
    return all(data).stream()
        .filter(node -> !node.isReady() || !node.isRunning())
        .map(node -> standing(data, node, worker))
        .collect(Collectors.joining("; "));
  }

  /** A node on a full disk can't write that down, so the command looks for itself. */
  private static Optional<String> fullDisk(Path folder) {
    File there = folder.toFile();
    return there.exists() && there.getUsableSpace() < FULL_DISK_BYTES
        ? Optional.of(
            "the disk of %s is full, with %d KiB free; free some space, and the node starts by itself"
                .formatted(folder, there.getUsableSpace() >> 10))
        : Optional.empty();
  }

  /** The nodes whose process runs. */
  public static List<WardenState.NodeState> running(Path data) {
    return all(data).stream().filter(WardenState.NodeState::isRunning).toList();
  }

  /** The nodes that run and take requests. */
  public static List<WardenState.NodeState> ready(Path data) {
    return running(data).stream().filter(WardenState.NodeState::isReady).toList();
  }

  /** The node of this name. */
  public static Optional<WardenState.NodeState> named(Path data, String name) {
    return all(data).stream().filter(node -> node.name().equals(name)).findFirst();
  }
}
