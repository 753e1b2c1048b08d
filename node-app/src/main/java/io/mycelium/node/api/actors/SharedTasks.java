package io.mycelium.node.api.actors;

import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.step.RanReleases;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.step.ReuseDecisions;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.NetworkTask;
import io.mycelium.actors.task.StepId;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskState;
import io.mycelium.actors.task.Work;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.TaskStatusFacts;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.StepLinks;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds or submits the tasks that are named after their work. Calls block, and may be repeated. */
public final class SharedTasks {
  private final Recipes recipes;
  private final TaskAdmission policy;
  private final FleetFiles files;
  private final EntityClient asking;
  private final StoredTasks stored;
  private final StepLinks links;
  private volatile @Nullable RanReleases releases;

  /**
   * The submitter of work, with the common part of its keys.
   *
   * @param trace identifies the request; the tasks that have it are its own
   * @param settings see {@link Recipes#settings}
   */
  record Asker(
      Principal who,
      String trace,
      Recipe recipe,
      NavigableMap<Long, Digest> settings,
      boolean erasable) {}

  /**
   * The task for some work.
   *
   * @param launch {@code DELAYED} while it does not exist; the reason of an open one says why an
   *     earlier task is not reused
   * @param events null unless it has ended
   */
  record Found(TaskId task, Launch launch, @Nullable StoredTask events) {
    boolean isOwn() {
      return launch.shared() != null && launch.shared().own();
    }

    private static Found of(TaskId task, Launch.Status status, String reason, boolean own) {
      return new Found(task, new Launch(status, reason, new Launch.Shared(task, own)), null);
    }
  }

  SharedTasks(Recipes recipes, TaskAdmission policy, FleetFiles files) {
    this.recipes = recipes;
    this.policy = policy;
    this.files = files;
    this.asking = recipes.asking();
    this.stored = new StoredTasks(recipes.context().journal());
    this.links = new StepLinks(KeyRecords.of(recipes.context()));
  }

  Recipes recipes() {
    return recipes;
  }

  /** The trace for a request of a run or a job, which begins with its name. */
  static String traceOf(String name, String request) {
    return name + " " + Digest.of(request.getBytes(StandardCharsets.UTF_8)).shortForm();
  }

  /** Answers a submission with the option {@code reuse}, whose files the caller has checked. */
  Outcome submit(TaskId request, NetworkTask body, Principal who, boolean erasable) {
    NetworkTask.Need need = body.loads().getFirst();
    Recipe recipe = recipes.of(need.component(), need.range(), body.work().operation());
    Asker asker =
        new Asker(who, request.value(), recipe, recipes.settings(need.component()), erasable);
    Found found =
        obtain(asker, recipe.key(body.work(), erasable ? Recipe.ERASABLE : ""), body.work(), null);
    Launch launch = found.launch();
    if (launch.status() == Launch.Status.DELAYED) {
      return new Outcome.Refused(Outcome.Reason.OVERLOADED, launch.reason());
    }
    String id = found.task().value();
    String state =
        launch.hasEnded() ? launch.status().name().toLowerCase(Locale.ROOT) : "submitted";
    long attempt = found.events() == null ? 0 : found.events().state().attempt();
    return new Outcome.Done(
        Resource.of(id, new TaskStatusFacts.Accepted(id, state, attempt))
            .with(new TaskStatusFacts.Reuse(!found.isOwn(), recipe.leftOut())));
  }

  /**
   * Finds the task with this key, and submits the work if there is none. Throws a refusal.
   *
   * @param user the run or item whose erasure also erases the task; null for none
   */
  Found obtain(Asker asker, Digest key, Work work, @Nullable TaskId user) {
    NetworkTask body = asker.recipe().task(work);
    while (true) {
      Found free = allowed(asker, key, work);
      if (user != null && asker.erasable()) {
        var _ = EntityClient.reading(() -> links.add(user, free.task()));
      }
      if (free.launch().status() != Launch.Status.DELAYED) {
        return free;
      }
      Cause cause = new Cause(asker.who().name(), StepId.COMMAND, null, asker.trace());
      TaskReply reply =
          asking.untilAnswered(
              TaskActor.KEY,
              free.task().value(),
              replyTo -> new TaskCommand.Submit(body, cause, replyTo, asker.erasable()));
      if (!(reply instanceof TaskReply.Refused refused)) {
        // Another submitter of the same body may have been first.
        boolean own =
            asking
                .names(TaskActor.KEY)
                .first(free.task().value())
                .filter(first -> isOwn(first.cause(), asker.who().name(), asker.trace()))
                .isPresent();
        return Found.of(free.task(), Launch.Status.OPEN, free.launch().reason(), own);
      }
      if (refused.reason() != TaskReply.Reason.OTHER_BODY) {
        return delayed(free.task(), refused, body);
      }
    }
  }

  private Found delayed(TaskId task, TaskReply.Refused refused, NetworkTask body) {
    NetworkTask.Need need = body.loads().getFirst();
    boolean isBehind =
        refused.reason() == TaskReply.Reason.NO_RELEASE
            && refused.lacksReleaseOf(body)
            && recipes.context().registry().resolve(need.component(), need.range()).isPresent();
    if (!isBehind && refused.reason() != TaskReply.Reason.QUEUE_FULL) {
      throw new ApiException(ApiError.CONFLICT, refused.text());
    }
    return Found.of(task, Launch.Status.DELAYED, refused.text(), false);
  }

  /** Like {@link #find}, if the policy lets the asker run the work, whether or not it has run. */
  Found allowed(Asker asker, Digest key, Work work) {
    Found found = find(asker, key, work);
    policy
        .refusal(found.task(), asker.recipe().task(work), asker.who())
        .ifPresent(Outcome::orThrow);
    return found;
  }

  /** The first task with this key that can be used, or else the next free id. */
  Found find(Asker asker, Digest key, Work work) {
    String objection = "";
    for (int number = 1; ; number++) {
      TaskId id = StepId.of(key, number);
      StoredTask task = stored.find(id).orElse(null);
      if (task == null && !stored.isArchived(id)) {
        return Found.of(id, Launch.Status.DELAYED, objection, false);
      }
      if (task == null) {
        objection = "the earlier task is archived";
        continue;
      }
      boolean own = isOwn(task.first().cause(), asker.who().name(), asker.trace());
      if (!own && ReuseDecisions.waitsOtherwise(task, work)) {
        objection = "the earlier task waits for another kind of node";
        continue;
      }
      objection =
          ReuseDecisions.objection(task, asker.recipe(), own, releases(), asker.settings())
              .or(() -> whyGone(task))
              .orElse("");
      if (objection.isEmpty()) {
        return found(id, task, own);
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // Each state of the log is one object.
  private RanReleases releases() {
    ReleaseLog log = recipes.context().registry().verified();
    RanReleases known = releases;
    if (known == null || known.log() != log) {
      known = new RanReleases(log);
      releases = known;
    }
    return known;
  }

  private static boolean isOwn(Cause cause, String principal, String trace) {
    return cause.principal().equals(principal) && cause.trace().equals(trace);
  }

  private static Found found(TaskId id, StoredTask task, boolean own) {
    if (!(task.state() instanceof TaskState.Ended end)) {
      return Found.of(id, Launch.Status.OPEN, "", own);
    }
    Launch.Status status = task.hasSucceeded() ? Launch.Status.SUCCEEDED : Launch.Status.FAILED;
    // The message of an erasable task must stay out of other events.
    String reason = task.isErasable() && !task.hasSucceeded() ? "see its task" : end.reason();
    return new Found(id, new Launch(status, reason, new Launch.Shared(id, own)), task);
  }

  /** Starts the retention of a successful task's outputs anew, unless they or the task are gone. */
  private Optional<String> whyGone(StoredTask task) {
    if (!task.hasSucceeded()) {
      return Optional.empty();
    }
    if (task.isErasable() && describe(task.first().task()).content() == TaskReply.Content.ERASED) {
      return Optional.of("the earlier task is erased");
    }
    try {
      ListedFiles.keep(task.outputs(), files);
      return Optional.empty();
    } catch (FileStoreException e) {
      if (e.reason() == FileStoreException.Reason.ABSENT) {
        return Optional.of("the earlier outputs have expired, or were not restored");
      }
      // Outputs that only lack their second copy are as good as new ones would be.
      return areReachable(task.outputs())
          ? Optional.empty()
          : Optional.of("no node that answers has the earlier outputs");
    }
  }

  private boolean areReachable(List<TaskFile> outputs) {
    try {
      return files.absent(TaskFile.contents(ListedFiles.expand(outputs, files::read))).isEmpty();
    } catch (FileStoreException _) {
      return false;
    }
  }

  /** A task that exists, with its content decrypted. */
  TaskReply.Description describe(TaskId task) {
    if (asking.untilAnswered(TaskActor.KEY, task.value(), TaskCommand.Describe::new)
        instanceof TaskReply.Description known) {
      return known;
    }
    throw new ApiException(ApiError.UNAVAILABLE, "task %s did not describe itself".formatted(task));
  }

  /** Cancels a task if the request with this trace has started it. */
  void cancel(TaskId task, String principal, String trace) {
    if (asking.names(TaskActor.KEY).first(task.value()).stream()
        .anyMatch(first -> isOwn(first.cause(), principal, trace))) {
      Cause cause = new Cause(principal, "cancel", null, trace);
      var _ =
          asking.<TaskCommand, TaskReply>untilAnswered(
              TaskActor.KEY, task.value(), replyTo -> new TaskCommand.Cancel(cause, replyTo));
    }
  }
}
