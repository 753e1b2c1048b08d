package io.mycelium.actors.task;

import io.mycelium.api.NodeId;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The attempts that were lost since the task was submitted or retried.
 *
 * @param counted how many count towards the limit
 * @param unstarted how many in a row were lost before they ran, and do not count
 * @param on the nodes of the counted and the failed attempts, and those that were drained or
 *     stopped before an attempt ran there; they are reused only as a last resort
 * @param suspicion why the task is suspected of crashing its node; empty if it is not
 * @param stopped the node of the last lost attempt, if that ran and was ended on purpose; the
 *     node's card may still be in the view
 * @param held whether the last lost attempt may still run, so that the next one must wait
 */
public record Losses(
    int counted,
    int unstarted,
    Set<NodeId> on,
    String suspicion,
    TaskState.@Nullable NodeStart stopped,
    boolean held) {
  static final Losses NONE = new Losses(0, 0, Set.of(), "", null, false);

  /** Copies the set. */
  public Losses {
    on = Set.copyOf(on);
  }

  /** How many steps of backoff precede the next attempt. */
  int backoffSteps() {
    return on.isEmpty() ? 0 : Math.max(1, counted + unstarted);
  }

  Losses and(TaskState.Attempting lost, boolean orderly) {
    if (orderly && lost instanceof TaskState.Running) {
      return new Losses(
          counted,
          0,
          on,
          suspicion,
          new TaskState.NodeStart(lost.node(), lost.incarnation()),
          false);
    }
    Set<NodeId> more = new HashSet<>(on);
    more.add(lost.node());
    return orderly
        ? new Losses(counted, unstarted + 1, more, suspicion, null, false)
        : new Losses(
            counted + 1,
            lost instanceof TaskState.Running ? 0 : unstarted,
            more,
            suspicion,
            null,
            false);
  }

  Losses suspecting(String evidence) {
    return new Losses(counted, unstarted, on, evidence, stopped, held);
  }

  Losses afterFailure(NodeId node) {
    Set<NodeId> more = new HashSet<>(on);
    more.add(node);
    return new Losses(counted, 0, more, suspicion, null, false);
  }

  Losses holding() {
    return new Losses(counted, unstarted, on, suspicion, stopped, true);
  }
}
