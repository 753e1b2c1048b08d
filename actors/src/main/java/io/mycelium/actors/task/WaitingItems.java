package io.mycelium.actors.task;

import io.mycelium.distribution.Lane;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The share of a {@link TaskQueue} that the items of jobs take. Jobs refill the queue at once, so
 * each must leave room in proportion to what it and its submitter have. One job thus gets a
 * quarter, one submitter a third, and all together less than the half that deferred tasks may fill.
 * Not thread-safe.
 */
final class WaitingItems {
  private record Amount(int tasks, long bytes) {
    static final Amount NONE = new Amount(0, 0);

    Amount plus(Amount other) {
      return new Amount(tasks + other.tasks, bytes + other.bytes);
    }
  }

  private final Map<String, Amount> ofSubmitter = new HashMap<>();
  private final Map<Lane, Amount> ofJob = new HashMap<>();
  private Amount all = Amount.NONE;

  /** Adds items, or with negative numbers removes them. */
  void count(Lane lane, int tasks, long bytes) {
    Amount change = new Amount(tasks, bytes);
    all = all.plus(change);
    ofSubmitter.merge(lane.submitter(), change, Amount::plus);
    ofSubmitter.remove(lane.submitter(), Amount.NONE);
    ofJob.merge(lane, change, Amount::plus);
    ofJob.remove(lane, Amount.NONE);
  }

  /** Why one more item may not wait; empty if it may, as the first always does. */
  Optional<String> refusal(Lane lane, int inputBytes, QueueLimits limits) {
    if (all.tasks() == 0) {
      return Optional.empty();
    }
    Amount weight =
        all.plus(all)
            .plus(ofSubmitter.getOrDefault(lane.submitter(), Amount.NONE))
            .plus(ofJob.getOrDefault(lane, Amount.NONE));
    // The new item counts in each of the four terms.
    return limits
        .exceededBy(weight.tasks() + 4, weight.bytes() + 4L * inputBytes)
        .map(limit -> limit + ", and at most a quarter of that for the items of a job");
  }
}
