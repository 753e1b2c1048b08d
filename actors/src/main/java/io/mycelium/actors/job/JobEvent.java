package io.mycelium.actors.job;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Extensible;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Openness;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events of {@link JobActor}. */
public sealed interface JobEvent {
  /** The job exists, and its first items are open. */
  @EventType(name = "job.submitted", version = 2, baseVersion = 1, openness = Openness.OPENED)
  record Submitted(JobPlan plan, Submitter by, Instant time) implements JobEvent {}

  /**
   * Open items have ended, and the next ones take their places.
   *
   * @param reused how many of them have succeeded by a task of other work; null for none
   * @param steps those whose task is not the first of its key; null for none
   */
  @EventType(name = "job.items-ended", version = 2, baseVersion = 1)
  record ItemsEnded(
      List<Integer> succeeded,
      List<Failure> failed,
      @Added @Nullable Integer reused,
      @Added @Nullable List<Step> steps)
      implements JobEvent {
    /** Ends without reuse. */
    public ItemsEnded(List<Integer> succeeded, List<Failure> failed) {
      this(succeeded, failed, null, null);
    }
  }

  /** A job that follows the fleet has this many open items from now on; none is stopped for it. */
  @EventType(name = "job.resized")
  record Resized(int width) implements JobEvent {}

  /** No further item starts, and the open ones are cancelled. */
  @EventType(name = "job.cancel-requested")
  record CancelRequested(Submitter by) implements JobEvent {}

  /** The last open item has ended. */
  @EventType(name = "job.ended", openness = Openness.CLOSED)
  record Ended() implements JobEvent {}

  /**
   * The items that have not succeeded run again.
   *
   * @param baseline the new one of a job without reuse; null to keep it
   * @param recipe the new one of a job with reuse; null to keep it
   */
  @EventType(name = "job.retried", version = 2, baseVersion = 1, openness = Openness.OPENED)
  record Retried(Submitter by, @Added @Nullable Baseline baseline, @Added @Nullable Recipe recipe)
      implements JobEvent, Extensible {

    /** The plan from this retry on. */
    public JobPlan appliedTo(JobPlan plan) {
      return recipe != null
          ? plan.withRecipe(recipe)
          : baseline != null ? plan.with(plan.template().withBaseline(baseline)) : plan;
    }

    // COMPAT(0.6): 0.4.0 reads only the base version.
    @Override
    public boolean usesAddedFields() {
      return baseline != null || recipe != null;
    }
  }

  /** A user has asked to retry one item, which is open until its task has ended again. */
  @EventType(name = "job.item-retried", openness = Openness.OPENED)
  record ItemRetried(int item, Cause cause) implements JobEvent {}

  /** An item that reuses work, and the N of its task {@code step.KEY.N}; 0 without a task. */
  record Step(int item, int number) {}

  /** Why an item has not succeeded. */
  record Failure(int item, String reason) {}
}
