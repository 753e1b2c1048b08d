package io.mycelium.audit.replay;

import java.io.Serial;
import java.time.Instant;

/** A query is about a sealed task, but a read by its id finds a later one. */
public final class ReusedIdException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1L;

  private final Instant time;

  ReusedIdException(String task, Instant time) {
    super(
        "the file belongs to a task %s of %s, and a later task has the same id; ask the fleet, or an export made with '--to %s'"
            .formatted(task, time, time.plusMillis(1)));
    this.time = time;
  }

  /** A time at which the id still meant the sealed task. */
  public Instant time() {
    return time;
  }
}
