package io.mycelium.fleet.client;

import java.io.Serial;

/** A task has no result, because it is still open, has failed or was cancelled. It may have run. */
public final class NoResultException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1L;

  private final boolean ended;

  NoResultException(Task task) {
    super("task %s is %s: %s".formatted(task.id(), task.state(), task.reason()));
    this.ended = task.hasEnded();
  }

  /** Whether the task has failed or was cancelled; if not, it may still succeed. */
  public boolean hasEnded() {
    return ended;
  }
}
