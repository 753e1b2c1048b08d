package io.mycelium.node.api.job;

import io.mycelium.actors.event.Feature;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobCommand;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.file.FileClaims;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.JobsApi.JobBody;
import io.mycelium.fleet.routes.JobsApi.JobItem;
import io.mycelium.fleet.routes.JobsApi.StoredItemsFacts;
import io.mycelium.node.api.reuse.Recipes;
import io.mycelium.node.api.task.TaskBodies;
import io.mycelium.node.content.PlanKeys;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/** Admits the requests for jobs, and sends them to the entities. */
public record JobOrders(JobPlans plans, JobAdmission admission, JobQueries jobs, Recipes recipes) {

  /** Stores a page of items. */
  public Resource store(List<JobItem> items, Submitter by) {
    String digest = plans.store(items, by).hex();
    return Resource.of(digest, new StoredItemsFacts(digest, items.size()));
  }

  /** Starts a job, unless the same one exists. */
  public Resource submit(JobBody job, Submitter by) {
    return FileClaims.during(() -> admitAndSubmit(job, by));
  }

  private Resource admitAndSubmit(JobBody job, Submitter by) {
    JobName name = new JobName(job.name());
    if (TaskOrigin.ScheduledRun.ofJob(name.value()).isPresent()) {
      throw new IllegalArgumentException(
          "job name '%s' has the form of a schedule's run; choose another name".formatted(name));
    }
    if (job.items().isEmpty() && job.pages().isEmpty()) {
      throw new IllegalArgumentException("the job has no items; give 'items' or 'pages'");
    }
    JobPlan given = plans.plan(job, by);
    JobPlan stored = jobs.find(name).map(known -> known.state().plan()).orElse(null);
    JobPlan asked = DefaultWidth.applied(given, stored);
    if (stored != null) {
      return submitAgain(name, asked, stored, by);
    }
    plans.requireWebhook(asked);
    jobs.requireRoom();
    boolean isUploading = Boolean.TRUE.equals(job.uploading());
    JobPlan plan =
        recipes
            .applied(admission.admit(name.task(0), asked, by, _ -> !isUploading))
            .withUploadUntil(
                isUploading
                    ? InstantSource.system().instant().plus(ArrivingFiles.UPLOAD_LIMIT)
                    : null);
    requireFreeIds(name, plan);
    JobPlan kept = plans.stored(PlanKeys.owner(name), plan, null);
    JobReply reply =
        jobs.asking()
            .order(JobActor.KEY, name.value(), replyTo -> new JobCommand.Submit(kept, by, replyTo));
    // A concurrent request may have stored the same job under other keys.
    return reply instanceof JobReply.Refused
        ? submitAgain(name, asked, jobs.require(name).plan(), by)
        : shown(name, reply);
  }

  private Resource submitAgain(JobName name, JobPlan asked, JobPlan stored, Submitter by) {
    requireContent(name, jobs.items(stored));
    if (jobs.require(name).items().succeeded() > 0 && recipes.hasOtherSettings(stored)) {
      throw new ApiException(
          ApiError.CONFLICT,
          "job %s already exists, and has results of other live settings; choose another name, or fetch them with 'mycelium job output %s'"
              .formatted(name, name));
    }
    JobPlan again = repeated(plans.repeated(asked, stored).orElse(asked), stored);
    return order(name, replyTo -> new JobCommand.Submit(again, by, replyTo));
  }

  private static void requireContent(JobName name, PlainItems items) {
    if (items.isErased()) {
      throw new ApiException(
          ApiError.CONFLICT, "job %s was erased; submit its work under a new name".formatted(name));
    }
  }

  /** A repeated request for any version means the pre-release that the job has stored. */
  private static JobPlan repeated(JobPlan asked, JobPlan stored) {
    NetworkTask.Need need = asked.template().loads().getFirst();
    VersionRange range = stored.asRequested().template().loads().getFirst().range();
    return need.range().equals(VersionRange.ANY) && TaskBodies.isOnePreRelease(range)
        ? asked.with(new NetworkTask.RunComponent(need.component(), range, asked.template().work()))
        : asked;
  }

  private void requireFreeIds(JobName name, JobPlan plan) {
    for (String task : jobs.asking().names(TaskActor.KEY).startingWith(name.taskPrefix())) {
      // A concurrent request may have submitted the job meanwhile.
      if (TaskOrigin.claimedBy(new TaskId(task)) instanceof TaskOrigin.OfJob id
          && id.job().equals(name.value())
          && JobName.isReserved(id, plan)
          && !jobs.names().has(name.value())) {
        throw new ApiException(
            ApiError.CONFLICT,
            "task %s exists, and has an id of job %s; choose another name".formatted(task, name));
      }
    }
  }

  /** Cancels the open items, and starts no others. */
  public Resource cancel(JobName name, Submitter by) {
    var _ = jobs.require(name);
    return order(name, replyTo -> new JobCommand.Cancel(by, replyTo));
  }

  /** Runs the items that have not succeeded, with the current releases and settings. */
  public Resource retry(JobName name, Submitter by) {
    JobState job = jobs.require(name);
    if (job.isOpen() || job.status() == JobState.Status.SUCCEEDED) {
      // The entity refuses it, unless the request is a repetition.
      return order(name, replyTo -> new JobCommand.Retry(by, replyTo));
    }
    JobPlan now = admitRetry(name, job, by);
    Recipe recipe = Objects.equals(now.recipe(), job.plan().recipe()) ? null : now.recipe();
    if (recipe != null) {
      plans.gate().require(Feature.BASELINES);
    }
    return order(
        name, replyTo -> new JobCommand.Retry(by, replyTo, now.template().baseline(), recipe));
  }

  private JobPlan admitRetry(JobName name, JobState job, Submitter by) {
    PlainItems items = jobs.items(job.plan());
    requireContent(name, items);
    JobPlan now = recipes.applied(job.plan());
    var _ =
        admission.admit(
            name.task(0),
            now,
            by,
            item -> job.statusOf(item) != JobState.Status.SUCCEEDED && !items.isErased(item));
    return now;
  }

  private Resource order(JobName name, Function<ActorRef<JobReply>, JobCommand> command) {
    return shown(name, jobs.asking().order(JobActor.KEY, name.value(), command));
  }

  private Resource shown(JobName name, JobReply reply) {
    return switch (reply) {
      case JobReply.Description job -> jobs.shown(name, job);
      case JobReply.Refused(String text) -> throw new ApiException(ApiError.CONFLICT, text);
      case JobReply.Unknown _, JobReply.PageStored _ ->
          throw new IllegalStateException(
              "job %s exists, but did not describe itself".formatted(name));
    };
  }
}
