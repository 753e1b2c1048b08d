package io.mycelium.node.api.job;

import io.mycelium.actors.event.TaskOrigin;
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
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Submits the items of jobs and the runs of schedules. It reads and admits the work, and carries
 * out the steps of {@link LaunchRules}. Calls block, and may be repeated.
 */
public record Launches(
    EntityClient asking,
    JobAdmission admission,
    JobQueries jobs,
    JobOwners owners,
    SharedTasks shared) {

  /** The policy of this moment judges each item. */
  public Launch item(JobName name, JobState job, int item, PlainItems reader) {
    TaskId task = name.task(item);
    Supplier<NetworkTask> admitted =
        () -> {
          owners.require(job.submitter(), ApiError.UNAVAILABLE, "cancel the job and retry it");
          NetworkTask body = reader.task(item);
          admission.requireAllowed(task, body, job.submitter());
          shared.recipes().baselines().requireAllowed(body);
          return body;
        };
    return follow(rules().item(task, job, () -> reader.task(item), admitted));
  }

  /** See {@link JobPorts.Launcher#findBatch}. */
  public Launch batch(JobName name, JobState job, int item) {
    return taskStatus(name.batch(job.plan(), item)).isPresent()
        ? Launch.OPEN
        : Launch.failed("its items run in tasks of their own");
  }

  /** An existing run is only queried, since its schedule may have another rule by now. */
  public Launch run(ScheduleState schedule, String run) {
    Supplier<LaunchRules.Step> start = () -> start(schedule, run);
    try {
      return jobStatus(run)
          .orElseGet(
              () -> follow(isForeign(run) ? start.get() : LaunchRules.run(new TaskId(run), start)));
    } catch (ApiException e) {
      return LaunchRules.refused(e);
    }
  }

  /** The status of a run's job or task, if either exists. */
  Optional<Launch> status(String run) {
    return jobStatus(run).or(() -> isForeign(run) ? Optional.empty() : taskStatus(new TaskId(run)));
  }

  /** The id of the only or first task of a run. */
  static TaskId firstTask(JobPlan plan, String run) {
    return plan.pages().isEmpty() ? new TaskId(run) : new JobName(run).task(0);
  }

  private LaunchRules.Step start(ScheduleState schedule, String run) {
    Submitter by = new Submitter(schedule.owner().name(), schedule.owner().role(), run);
    owners.require(by, ApiError.FORBIDDEN, "add the schedule with --replace");
    TaskId first = firstTask(schedule.rule().plan(), run);
    // The nodes keep a schedule's files, and one that is lost fails only its own task.
    JobPlan plan = admission.allowed(first, schedule.rule().plan(), by);
    if (plan.pages().isEmpty()) {
      if (isForeign(run)) {
        return new LaunchRules.Done(
            Launch.failed(
                "its id belongs to a task that is older than the schedule; trigger another run"));
      }
      return rules().submitRun(first, by, jobs.items(plan).template(), plan.isErasable());
    }
    jobs.requireRoom();
    JobPlan applied = shared.recipes().applied(plan);
    JobPlan keyed = EntityClient.reading(() -> jobs.keys().forRun(new JobName(run), applied));
    var _ =
        asking.<JobCommand, JobReply>untilAnswered(
            JobActor.KEY, run, replyTo -> new JobCommand.Submit(keyed, by, replyTo));
    return new LaunchRules.Done(Launch.OPEN);
  }

  private boolean isForeign(String run) {
    return asking
        .names(TaskActor.KEY)
        .first(run)
        .filter(event -> TaskOrigin.of(new TaskId(run), event.cause()) instanceof TaskOrigin.Direct)
        .isPresent();
  }

  private LaunchRules rules() {
    return new LaunchRules(body -> admission.released(body).loads().equals(body.loads()));
  }

  private Launch follow(LaunchRules.Step step) {
    return switch (step) {
      case LaunchRules.Done(Launch launch) -> launch;
      case LaunchRules.Ask(TaskId task, var command, var next) ->
          follow(next.apply(ask(task, command)));
    };
  }

  private Optional<Launch> jobStatus(String run) {
    return jobs.find(new JobName(run)).map(job -> jobStatus(job.state()));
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
    return LaunchRules.statusIn(ask(task, TaskCommand.Describe::new));
  }

  private TaskReply ask(TaskId task, Function<ActorRef<TaskReply>, TaskCommand> command) {
    return asking.untilAnswered(TaskActor.KEY, task.value(), command);
  }
}
