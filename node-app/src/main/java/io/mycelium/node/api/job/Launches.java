package io.mycelium.node.api.job;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.BatchTasks;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobCommand;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.reuse.SharedTasks;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/** Submits the items of jobs and the runs of schedules. Calls block, and may be repeated. */
public record Launches(
    EntityClient asking,
    JobAdmission admission,
    JobQueries jobs,
    JobOwners owners,
    SharedTasks shared) {

  /** The policy of this moment judges each item. */
  public Launch item(JobName name, JobState job, int item, PlainItems reader) {
    TaskId task = name.task(item);
    Cause cause = job.submitter().cause(TaskOrigin.OfJob.COMMAND);
    if (job.cancelledBy() != null) {
      return withdraw(task, job, () -> reader.task(item));
    }
    try {
      owners.require(job.submitter(), ApiError.UNAVAILABLE, "cancel the job and retry it");
      NetworkTask body = reader.task(item);
      admission.requireAllowed(task, body, job.submitter());
      shared.recipes().baselines().requireAllowed(body);
      TaskReply reply =
          ask(
              task,
              replyTo -> new TaskCommand.Submit(body, cause, replyTo, job.plan().isErasable()));
      // A task ignores a retry with the cause of its submission or of its last retry.
      boolean again =
          job.retriedBy() != null
              && reply instanceof TaskReply.Accepted known
              && (known.phase() == TaskReply.Phase.FAILED
                  || known.phase() == TaskReply.Phase.CANCELLED);
      return launch(
          again
              ? ask(task, replyTo -> new TaskCommand.Retry(cause, replyTo, body.baseline()))
              : reply,
          body);
    } catch (ApiException e) {
      // The task may have been admitted before a recovery.
      return taskStatus(task)
          .filter(known -> known.status() != Launch.Status.FAILED)
          .orElse(refused(e));
    }
  }

  /** See {@link JobPorts.Launcher#launchBatch}. An item that the policy refuses is left out. */
  public Launch batch(JobName name, JobState job, SortedSet<Integer> open, PlainItems reader) {
    TaskId task = name.batch(job.plan(), open.first());
    Launch singly = Launch.failed("its items run in tasks of their own");
    if (taskStatus(task).isPresent()) {
      return Launch.OPEN;
    }
    if (open.stream()
        .limit(job.retriedBy() == null ? 1 : open.size())
        .anyMatch(item -> asking.names(TaskActor.KEY).has(name.task(item).value()))) {
      return singly;
    }
    Cause cause = job.submitter().cause(TaskOrigin.OfJob.COMMAND);
    try {
      SortedMap<Integer, ItemPage.Item> items = new TreeMap<>();
      open.stream()
          .filter(item -> !reader.isErased(item))
          .forEach(item -> items.put(item, reader.item(item)));
      if (job.cancelledBy() != null) {
        return BatchTasks.of(job, reader.template(), items)
            .map(body -> withdrawn(task, job, body))
            .map(_ -> Launch.OPEN)
            .orElse(singly);
      }
      owners.require(job.submitter(), ApiError.UNAVAILABLE, "cancel the job and retry it");
      shared.recipes().baselines().requireAllowed(reader.template());
      items
          .keySet()
          .removeIf(item -> !admission.allows(name.task(item), reader.task(item), job.submitter()));
      NetworkTask body = BatchTasks.of(job, reader.template(), items).orElse(null);
      if (body == null) {
        return singly;
      }
      TaskReply reply =
          ask(
              task,
              replyTo -> new TaskCommand.Submit(body, cause, replyTo, job.plan().isErasable()));
      // A submission from before a recovery may have arrived meanwhile.
      return reply instanceof TaskReply.Refused refusal
              && refusal.reason() == TaskReply.Reason.OTHER_BODY
          ? Launch.OPEN
          : launch(reply, body);
    } catch (ApiException e) {
      return refused(e);
    }
  }

  /** Withdraws an item's task without admission: nothing runs, and a retry is admitted anew. */
  private Launch withdraw(TaskId task, JobState job, Supplier<NetworkTask> item) {
    try {
      return withdrawn(task, job, item.get()) instanceof TaskReply.Description known
          ? Launch.of(known)
          : Launch.OPEN;
    } catch (ApiException e) {
      return taskStatus(task).orElse(refused(e));
    } catch (IllegalArgumentException e) {
      // The item exceeds the limits of a task, so it was never submitted.
      return Launch.failed(String.valueOf(e.getMessage()));
    }
  }

  private TaskReply withdrawn(TaskId task, JobState job, NetworkTask body) {
    Cause cause = job.submitter().cause(TaskOrigin.OfJob.COMMAND);
    Boolean erasable = job.plan().isErasable() ? true : null;
    return ask(task, replyTo -> new TaskCommand.Withdraw(body, cause, replyTo, erasable));
  }

  /** An existing run is only queried, since its schedule may have another rule by now. */
  public Launch run(ScheduleState schedule, String run) {
    try {
      return status(run).orElseGet(() -> start(schedule, run));
    } catch (ApiException e) {
      return refused(e);
    }
  }

  /** The status of a run's job or task, if either exists. */
  Optional<Launch> status(String run) {
    return jobs.find(new JobName(run))
        .map(job -> jobStatus(job.state()))
        .or(() -> isForeign(run) ? Optional.empty() : taskStatus(new TaskId(run)));
  }

  /** The id of the only or first task of a run. */
  static TaskId firstTask(JobPlan plan, String run) {
    return plan.pages().isEmpty() ? new TaskId(run) : new JobName(run).task(0);
  }

  private Launch start(ScheduleState schedule, String run) {
    Submitter by = new Submitter(schedule.owner().name(), schedule.owner().role(), run);
    owners.require(by, ApiError.FORBIDDEN, "add the schedule with --replace");
    TaskId first = firstTask(schedule.rule().plan(), run);
    // The nodes keep a schedule's files, and one that is lost fails only its own task.
    JobPlan plan = admission.allowed(first, schedule.rule().plan(), by);
    if (plan.pages().isEmpty()) {
      if (isForeign(run)) {
        return Launch.failed(
            "its id belongs to a task that is older than the schedule; trigger another run");
      }
      NetworkTask body = jobs.items(plan).template();
      Cause cause = by.cause(TaskOrigin.ScheduledRun.COMMAND);
      return launch(
          ask(first, replyTo -> new TaskCommand.Submit(body, cause, replyTo, plan.isErasable())),
          body);
    }
    jobs.requireRoom();
    JobPlan applied = shared.recipes().applied(plan);
    JobPlan keyed = EntityClient.reading(() -> jobs.keys().forRun(new JobName(run), applied));
    var _ =
        asking.<JobCommand, JobReply>untilAnswered(
            JobActor.KEY, run, replyTo -> new JobCommand.Submit(keyed, by, replyTo));
    return Launch.OPEN;
  }

  private boolean isForeign(String run) {
    return asking
        .names(TaskActor.KEY)
        .first(run)
        .filter(event -> TaskOrigin.of(new TaskId(run), event.cause()) instanceof TaskOrigin.Direct)
        .isPresent();
  }

  private Launch launch(TaskReply reply, NetworkTask body) {
    if (!(reply instanceof TaskReply.Refused refusal)) {
      return Launch.OPEN;
    }
    String text = refusal.text();
    return switch (refusal.reason()) {
      case QUEUE_FULL -> Launch.delayed(text);
      case NOT_FAILED -> Launch.OPEN;
      case NO_RELEASE -> isBehind(body, refusal) ? Launch.delayed(text) : Launch.failed(text);
      case OTHER_BODY, CONTINUE_UNAVAILABLE, ENDED -> Launch.failed(text);
    };
  }

  /** Whether the task's node lacks a release that this node knows, and not a provider. */
  private boolean isBehind(NetworkTask body, TaskReply.Refused refusal) {
    return admission.released(body).loads().equals(body.loads()) && refusal.lacksReleaseOf(body);
  }

  public static Launch refused(ApiException refusal) {
    String reason = String.valueOf(refusal.getMessage());
    return refusal.error() == ApiError.UNAVAILABLE || refusal.error() == ApiError.OVERLOADED
        ? Launch.delayed(reason)
        : Launch.failed(reason);
  }

  private static Launch jobStatus(JobState job) {
    if (job.isOpen()) {
      return Launch.OPEN;
    }
    return job.status() == JobState.Status.SUCCEEDED
        ? new Launch(Launch.Status.SUCCEEDED, "")
        : Launch.failed(job.tally());
  }

  private Optional<Launch> taskStatus(TaskId task) {
    return ask(task, TaskCommand.Describe::new) instanceof TaskReply.Description known
        ? Optional.of(Launch.of(known))
        : Optional.empty();
  }

  private TaskReply ask(TaskId task, Function<ActorRef<TaskReply>, TaskCommand> command) {
    return asking.untilAnswered(TaskActor.KEY, task.value(), command);
  }
}
