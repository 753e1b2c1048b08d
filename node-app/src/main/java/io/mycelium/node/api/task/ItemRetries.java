package io.mycelium.node.api.task;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Feature;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobCommand;
import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.node.api.entity.EntityClient;
import java.util.Optional;

/** Makes the retry of an item's task count for its job. Calls block. */
public record ItemRetries(EntityClient asking, VersionGate gate) {
  /**
   * Opens a failed item in its job, which then retries the task with this cause. The caller may do
   * the same, to learn the task's answer.
   *
   * @return the job's refusal
   */
  public Optional<Outcome> open(TaskOrigin origin, Cause cause) {
    // COMPAT(0.6): 0.4.0 knows neither the command nor its event.
    if (!(origin instanceof TaskOrigin.Item item)
        || !hasFailed(item)
        || !gate.allows(Feature.RETRIED_ITEMS)) {
      return Optional.empty();
    }
    JobReply reply =
        asking.order(
            JobActor.KEY,
            item.job(),
            replyTo -> new JobCommand.RetryItem(item.first(), cause, replyTo));
    return reply instanceof JobReply.Refused(String text)
        ? Optional.of(new Outcome.Refused(Outcome.Reason.CONFLICT, text))
        : Optional.empty();
  }

  private boolean hasFailed(TaskOrigin.Item item) {
    return asking.untilAnswered(TaskActor.KEY, item.task().value(), TaskCommand.Describe::new)
            instanceof TaskReply.Description task
        && task.content() != TaskReply.Content.ERASED
        && Launch.of(task).status() == Launch.Status.FAILED;
  }
}
