package io.mycelium.actors.instance;

import io.mycelium.actors.event.Cause;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Remembers which task's request started each load, so that the events of the download and the load
 * name that task. It lives in memory: after a recovery, a waiting task repeats its request.
 */
final class LoadCauses {
  private final NavigableMap<Long, Cause> byGeneration = new TreeMap<>();

  /** A request waits for a load, and is its cause unless another one came first. */
  void awaited(long generation, Cause request) {
    remember(generation, byGeneration.getOrDefault(generation, request));
  }

  /** The cause of one event of a command, given the cause of the command. */
  Cause of(ComponentCommand command, ComponentEvent event, Cause ofCommand) {
    Cause cause =
        Optional.ofNullable(byGeneration.get(generation(command)))
            .map(
                load ->
                    new Cause(
                        ofCommand.principal(), ofCommand.command(), load.task(), load.trace()))
            .orElse(ofCommand);
    if (event instanceof ComponentEvent.LoadStarted load) {
      remember(load.generation(), cause);
    }
    // One report of a finished load grants the leases of all tasks that waited for it.
    return event instanceof ComponentEvent.LeaseGranted(Lease lease)
            && !lease.task().equals(cause.task())
        ? ofCommand.withTask(lease.task())
        : cause;
  }

  private void remember(long generation, Cause cause) {
    if (cause.task() == null) {
      byGeneration.remove(generation);
    } else {
      byGeneration.put(generation, cause);
    }
    if (byGeneration.size() > ComponentState.MAX_REMEMBERED_SLOTS) {
      byGeneration.pollFirstEntry();
    }
  }

  /** The generation whose download or load a command reports; 0 for any other command. */
  private static long generation(ComponentCommand command) {
    return switch (command) {
      case AgentReport.Downloading report -> report.generation();
      case AgentReport.Verifying report -> report.generation();
      case AgentReport.Cached report -> report.generation();
      case AgentReport.Quarantined report -> report.generation();
      case AgentReport.Isolated report -> report.generation();
      case AgentReport.Stalled report -> report.generation();
      case AgentReport.Loaded report -> report.generation();
      case AgentReport.LoadFailed report -> report.generation();
      default -> 0;
    };
  }
}
