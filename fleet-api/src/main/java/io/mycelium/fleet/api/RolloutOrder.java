package io.mycelium.fleet.api;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.List;

/**
 * An order to roll a version out.
 *
 * @param to the version
 * @param canaries the nodes that get it first; empty to choose among those that have the component
 *     loaded
 * @param canaryCount the number of canaries to choose
 * @param errorBudget the number of tolerated failures
 * @param limits the time limit of each stage
 * @param planOnly whether to report only the affected nodes and tasks
 */
public record RolloutOrder(
    ComponentId component,
    String to,
    List<NodeId> canaries,
    int canaryCount,
    int errorBudget,
    Limits limits,
    boolean planOnly) {
  /** Copies the list. */
  public RolloutOrder {
    canaries = List.copyOf(canaries);
  }

  /** How long a window, the canaries, the soak and the watch of all nodes may take. */
  public record Limits(Duration window, Duration canary, Duration soak, Duration watch) {
    /** The default limits. */
    public static final Limits DEFAULTS =
        new Limits(
            Duration.ofHours(24),
            Duration.ofMinutes(15),
            Duration.ofMinutes(10),
            Duration.ofMinutes(10));
  }
}
