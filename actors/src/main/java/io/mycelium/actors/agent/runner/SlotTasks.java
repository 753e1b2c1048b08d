package io.mycelium.actors.agent.runner;

import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.util.Optional;

/** A loaded slot as its runner uses it. Calls return at once. */
public interface SlotTasks {
  /** Begins an attempt. It has a result also if the slot refuses it, and after a cancel. */
  RunningTask run(AttemptSpec attempt);

  /**
   * The token of an attempt that an earlier incarnation has left, until it is resumed or dropped.
   */
  default Optional<String> found(LeaseHolder attempt) {
    return Optional.empty();
  }

  /**
   * Kills a {@linkplain #found found} attempt, or drops the stored outcome of one that has ended.
   */
  default void forget(LeaseHolder attempt) {}
}
