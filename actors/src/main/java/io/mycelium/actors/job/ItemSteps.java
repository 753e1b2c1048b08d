package io.mycelium.actors.job;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.TaskId;
import java.util.Arrays;
import java.util.Objects;

/**
 * The tasks with which the items of a job that reuses work have ended. {@link JobState} leaves them
 * out, since it must fit into a message. Not thread-safe.
 */
public final class ItemSteps {
  private final JobName name;
  private final int[] numbers;

  /** The plan under which each item has ended, since a retry may take another recipe. */
  private final JobPlan[] plans;

  private JobPlan current;

  /** Before the first event of a job with this plan. */
  public ItemSteps(JobName name, JobPlan plan) {
    this.name = name;
    this.numbers = new int[plan.items()];
    this.plans = new JobPlan[plan.items()];
    this.current = plan;
    Arrays.fill(plans, plan);
  }

  /** Takes the job's next event. */
  public void add(JobEvent event) {
    switch (event) {
      case JobEvent.Submitted first -> current = first.plan();
      case JobEvent.Retried retry -> current = retry.appliedTo(current);
      case JobEvent.ItemsEnded ended -> {
        ended.succeeded().forEach(this::end);
        ended.failed().forEach(failure -> end(failure.item()));
        if (ended.steps() != null) {
          ended.steps().forEach(step -> numbers[step.item()] = step.number());
        }
      }
      case JobEvent.Resized _,
          JobEvent.CancelRequested _,
          JobEvent.Ended _,
          JobEvent.ItemRetried _ -> {}
    }
  }

  private void end(int item) {
    numbers[item] = 1;
    plans[item] = current;
  }

  /** The recipe with which an item has ended. */
  public Recipe recipe(int item) {
    return Objects.requireNonNull(plans[item].recipe());
  }

  /** The task of an item with this decrypted body that has ended; its own id if it had none. */
  public TaskId task(int item, NetworkTask body) {
    return numbers[item] == 0
        ? name.task(item)
        : TaskOrigin.Step.idOf(plans[item].keyOf(body), numbers[item]);
  }
}
