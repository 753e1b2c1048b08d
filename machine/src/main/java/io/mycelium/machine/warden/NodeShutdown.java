package io.mycelium.machine.warden;

import io.mycelium.distribution.Deadline;
import io.mycelium.machine.lease.LeaseWatch;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last steps of a warden's stop, after it has told its nodes to stop. */
final class NodeShutdown {
  private static final Logger LOG = LoggerFactory.getLogger(Warden.class);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(20);
  private static final Duration KILL_LIMIT = Duration.ofSeconds(5);

  private NodeShutdown() {}

  /**
   * Waits for the processes, kills those that exceed the time limit, and ends their children.
   *
   * @param ids the ids of the nodes that were ready, by name
   */
  static void finish(WardenPlan plan, Map<String, NodeProcess> running, Map<String, String> ids) {
    Deadline end = Deadline.after(STOP_LIMIT);
    running.forEach(
        (name, process) -> {
          Path node = plan.fleet().node(name);
          if (!HandoverReport.awaitEnd(node, process.mark(), end)) {
            LOG.warn("process {} did not end in time, killed", process.mark().pid());
            process.kill();
            process.awaitEnd(KILL_LIMIT);
          }
          HandoverReport.read(node, process.mark())
              .filter(report -> !report.warning().isEmpty())
              .ifPresent(report -> LOG.warn("{}: {}", name, report.warning()));
        });
    plan.names().forEach(name -> LeaseWatch.endPrograms(plan.fleet().node(name)));
    // A killed node could not end the processes that its components started.
    ids.entrySet().stream()
        .map(id -> LeaseWatch.endAll(plan.fleet().node(id.getKey()), id.getValue()))
        .toList()
        .forEach(CompletableFuture::join);
    plan.names().forEach(name -> LeaseWatch.endAll(plan.fleet().node(name)));
  }

  /**
   * Has the programs with these tokens paused after their node was killed, and ends all its other
   * processes. Returns whether the node's death may be attested.
   */
  static boolean leavePrograms(Path directory, NodeStatus node, Set<String> kept) {
    boolean hasEnded = node.process().awaitEnd(KILL_LIMIT);
    List<Long> left = new ArrayList<>();
    // The task of a program that began after the announcement takes the stop as its end.
    LeaseWatch.supervised(directory).stream()
        .filter(folder -> !kept.contains(folder.record().token()))
        .forEach(folder -> left.addAll(folder.kill()));
    ControlLine.Ready ready = node.ready();
    if (ready != null) {
      left.addAll(LeaseWatch.endUnsupervised(directory, ready.node()).join());
    }
    left.addAll(SupervisedFolder.pauseAll(LeaseWatch.supervised(directory)));
    return hasEnded && left.isEmpty();
  }
}
