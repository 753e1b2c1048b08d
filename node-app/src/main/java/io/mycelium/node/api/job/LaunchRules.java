package io.mycelium.node.api.job;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Decides what the launch of an item or a run asks of its task, and what the replies mean. It sends
 * nothing: {@link Launches} carries the steps out, and so does the simulation. The functions that
 * it is given refuse with an {@link ApiException}.
 *
 * @param isReleased whether this node knows a release of the components that a task names
 */
public record LaunchRules(Predicate<NetworkTask> isReleased) {
  /** A step of a launch. */
  public sealed interface Step {}

  /** The launch has this result. */
  public record Done(Launch launch) implements Step {}

  /** Sends a command to a task; the reply decides the next step. */
  public record Ask(
      TaskId task,
      Function<ActorRef<TaskReply>, TaskCommand> command,
      Function<TaskReply, Step> next)
      implements Step {}

  /**
   * Submits an item's task, or retries it, or withdraws it if the job is cancelled.
   *
   * @param body reads the task
   * @param admitted reads the task, and checks it against the policy of this moment
   */
  public Step item(
      TaskId task, JobState job, Supplier<NetworkTask> body, Supplier<NetworkTask> admitted) {
    Optional<Cause> retry =
        TaskOrigin.claimedBy(task.value(), TaskOrigin.Item.class)
            .flatMap(item -> job.retryOf(item.first()));
    if (job.cancelledBy() != null) {
      return withdrawItem(task, job, retry.orElse(cause(job)), body);
    }
    try {
      if (retry.isPresent()) {
        // The request has admitted it, in the name of its own user.
        NetworkTask same = body.get();
        return new Ask(
            task,
            replyTo -> new TaskCommand.Retry(retry.get(), replyTo),
            reply -> done(reply, same));
      }
      return submitItem(task, job, admitted.get());
    } catch (ApiException e) {
      // The task may have been admitted before a recovery.
      return status(
          task,
          known ->
              known.filter(launch -> launch.status() != Launch.Status.FAILED).orElse(refused(e)));
    }
  }

  private Step submitItem(TaskId task, JobState job, NetworkTask body) {
    // A task ignores a retry with the cause of its submission or of its last retry.
    Ask retry =
        new Ask(
            task,
            replyTo -> new TaskCommand.Retry(cause(job), replyTo, body.baseline()),
            reply -> done(reply, body));
    return submit(
        task,
        job,
        body,
        reply -> job.retriedBy() != null && hasFailed(reply) ? retry : done(reply, body));
  }

  private static boolean hasFailed(TaskReply reply) {
    return reply instanceof TaskReply.Accepted known
        && (known.phase() == TaskReply.Phase.FAILED || known.phase() == TaskReply.Phase.CANCELLED);
  }

  /** Needs no admission: nothing runs, and a retry is admitted anew. */
  private static Step withdrawItem(
      TaskId task, JobState job, Cause cause, Supplier<NetworkTask> body) {
    try {
      NetworkTask work = body.get();
      Boolean erasable = job.plan().isErasable() ? true : null;
      return new Ask(
          task,
          replyTo -> new TaskCommand.Withdraw(work, cause, replyTo, erasable),
          reply -> new Done(statusIn(reply).orElse(Launch.OPEN)));
    } catch (ApiException e) {
      return status(task, known -> known.orElse(refused(e)));
    } catch (IllegalArgumentException e) {
      // The item exceeds the limits of a task, so it was never submitted.
      return new Done(Launch.failed(String.valueOf(e.getMessage())));
    }
  }

  /** Starts a run unless its task exists, since its schedule may have another rule by now. */
  public static Step run(TaskId task, Supplier<Step> start) {
    return new Ask(
        task,
        TaskCommand.Describe::new,
        reply -> statusIn(reply).<Step>map(Done::new).orElseGet(start));
  }

  /** Submits a run that is a single task. */
  public Step submitRun(TaskId task, Submitter by, NetworkTask body, boolean erasable) {
    Cause cause = by.cause(TaskOrigin.ScheduledRun.COMMAND);
    return new Ask(
        task,
        replyTo -> new TaskCommand.Submit(body, cause, replyTo, erasable),
        reply -> done(reply, body));
  }

  /** Work that the node has refused waits if the refusal may pass, and fails otherwise. */
  public static Launch refused(ApiException refusal) {
    String reason = String.valueOf(refusal.getMessage());
    return refusal.error() == ApiError.UNAVAILABLE || refusal.error() == ApiError.OVERLOADED
        ? Launch.delayed(reason)
        : Launch.failed(reason);
  }

  /** The status in the reply to a {@code Describe}; empty if there is no such task. */
  static Optional<Launch> statusIn(TaskReply reply) {
    return reply instanceof TaskReply.Description known
        ? Optional.of(Launch.of(known))
        : Optional.empty();
  }

  private static Step status(TaskId task, Function<Optional<Launch>, Launch> meaning) {
    return new Ask(
        task, TaskCommand.Describe::new, reply -> new Done(meaning.apply(statusIn(reply))));
  }

  private static Step submit(
      TaskId task, JobState job, NetworkTask body, Function<TaskReply, Step> next) {
    boolean erasable = job.plan().isErasable();
    return new Ask(
        task, replyTo -> new TaskCommand.Submit(body, cause(job), replyTo, erasable), next);
  }

  private static Cause cause(JobState job) {
    return job.submitter().cause(TaskOrigin.OfJob.COMMAND);
  }

  private Step done(TaskReply reply, NetworkTask body) {
    return new Done(
        reply instanceof TaskReply.Refused refusal ? refusedByTask(refusal, body) : Launch.OPEN);
  }

  private Launch refusedByTask(TaskReply.Refused refusal, NetworkTask body) {
    return switch (refusal.reason()) {
      case QUEUE_FULL -> Launch.delayed(refusal.text());
      case NOT_FAILED -> Launch.OPEN;
      case NO_RELEASE -> withoutRelease(refusal, body);
      case OTHER_BODY, CONTINUE_UNAVAILABLE, ENDED -> Launch.failed(refusal.text());
    };
  }

  /** Waits if the task's node lacks a release that this node knows, and not a provider. */
  private Launch withoutRelease(TaskReply.Refused refusal, NetworkTask body) {
    try {
      return isReleased.test(body) && refusal.lacksOwnRelease()
          ? Launch.delayed(refusal.text())
          : Launch.failed(refusal.text());
    } catch (ApiException e) {
      return refused(e);
    }
  }
}
