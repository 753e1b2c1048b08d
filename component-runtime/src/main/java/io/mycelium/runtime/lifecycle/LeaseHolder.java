package io.mycelium.runtime.lifecycle;

import io.mycelium.api.TaskId;

/**
 * The holder of a lease: one attempt of one task.
 *
 * @param task the task
 * @param attempt from 1; a higher attempt of the same task ends the leases of the lower
 */
public record LeaseHolder(TaskId task, long attempt) {

  /**
   * The prefix of the ids under which a node itself leases security-services; no such tasks exist.
   */
  private static final String OF_CORE = "fleet.security-";

  /** The attempt of a shared lease. A user may choose any id, but no task gets this far. */
  private static final long SHARED_ATTEMPT = Integer.MAX_VALUE;

  /** Refuses an attempt below 1. */
  public LeaseHolder {
    if (attempt < 1) {
      throw new IllegalArgumentException(
          "attempt %d of task '%s' is not at least 1".formatted(attempt, task));
    }
  }

  /** The holder that stands for the items and steps under one shared lease. */
  public static LeaseHolder shared(String name) {
    return new LeaseHolder(new TaskId("fleet.shared-" + name), SHARED_ATTEMPT);
  }

  /** Whether it stands for the items and steps that share a lease. */
  public boolean isShared() {
    return attempt == SHARED_ATTEMPT;
  }

  /** The holder of a lease that a node takes for itself. */
  public static LeaseHolder ofCore(String name) {
    return new LeaseHolder(new TaskId(OF_CORE + name), 1);
  }

  /** Whether an id is that of a node as a holder. */
  public static boolean isCore(TaskId id) {
    return id.value().startsWith(OF_CORE);
  }
}
