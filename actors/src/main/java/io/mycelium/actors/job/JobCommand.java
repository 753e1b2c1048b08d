package io.mycelium.actors.job;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.Baseline;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The commands of {@link JobActor}. Every command may be repeated. */
public sealed interface JobCommand extends WireMessage {
  /** Starts the job. */
  record Submit(JobPlan plan, Submitter by, ActorRef<JobReply> replyTo) implements JobCommand {}

  /** Cancels the open items, and starts no others. */
  record Cancel(Submitter by, ActorRef<JobReply> replyTo) implements JobCommand {}

  /** Runs the items of an ended job that have not succeeded, as in {@link JobEvent.Retried}. */
  record Retry(
      Submitter by,
      ActorRef<JobReply> replyTo,
      @Added @Nullable Baseline baseline,
      @Added @Nullable Recipe recipe)
      implements JobCommand {
    /** A retry that keeps the baseline. */
    public Retry(Submitter by, ActorRef<JobReply> replyTo) {
      this(by, replyTo, null, null);
    }
  }

  /** Retries the task of one item, which has failed or was cancelled. */
  record RetryItem(int item, Cause cause, ActorRef<JobReply> replyTo) implements JobCommand {}

  /** Asks for the state. */
  record Describe(ActorRef<JobReply> replyTo) implements JobCommand {}

  /** Starts the entity if it was lost with its node, and lets it take up finished launches. */
  record Wake() implements JobCommand {}

  /** Stops the entity, not its tasks. */
  record Stop() implements JobCommand {}

  /** Sent by the entity to itself: time to repeat what may have been lost. */
  record Tick() implements JobCommand {}

  /** Sent by the entity to itself: one of its tasks has answered. */
  record FromTask(TaskReply reply) implements JobCommand {}
}
