package io.mycelium.node.api.reuse;

import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.TaskStatusFacts;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.reuse.TaskSearch.Wanted;
import io.mycelium.node.api.task.TaskAdmission;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.StepLinks;
import io.mycelium.node.wiring.NodeContext;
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
  private final TaskSearch search;
  private final StepLinks links;

  /**
   * The submitter of work, with the common part of its keys.
   *
   * @param trace identifies the request; the tasks that have it are its own
   * @param settings see {@link Recipes#settings}
   * @param reruns whether it takes only its own {@linkplain Reruns reruns}
   * @param takesHiddenInputs whether it has asked for reuse, and so also takes the results of
   *     programs that have had a hidden input
   */
  public record Asker(
      Principal who,
      String trace,
      Recipe recipe,
      NavigableMap<Long, Digest> settings,
      boolean erasable,
      boolean reruns,
      boolean takesHiddenInputs) {
    /** An asker that has asked for earlier work. */
    public Asker(
        Principal who,
        String trace,
        Recipe recipe,
        NavigableMap<Long, Digest> settings,
        boolean erasable) {
      this(who, trace, recipe, settings, erasable, false, true);
    }

    /** The cause of its submissions. */
    Cause cause() {
      String mark =
          !reruns ? "" : who.components().isEmpty() ? Reruns.FOR_ALL : Reruns.FOR_SUBMITTER;
      return new Cause(who.name(), TaskOrigin.Step.COMMAND, null, trace + mark);
    }
  }

  /**
   * The task for some work.
   *
   * @param launch {@code DELAYED} while it does not exist; the reason of an open one says why an
   *     earlier task is not reused
   * @param events null unless it has ended
   */
  public record Found(TaskId task, Launch launch, @Nullable StoredTask events) {
    /** Whether the asker has started the task. */
    public boolean isOwn() {
      return launch.shared() != null && launch.shared().own();
    }

    static Found of(TaskId task, Launch.Status status, String reason, boolean own) {
      return new Found(task, new Launch(status, reason, new Launch.Shared(task, own)), null);
    }
  }

  public SharedTasks(Recipes recipes, TaskAdmission policy, FleetFiles files) {
    this.recipes = recipes;
    this.policy = policy;
    this.files = files;
    this.asking = recipes.asking();
    NodeContext context = recipes.context();
    this.search =
        new TaskSearch(context.entities(), context.journal(), context.registry(), this::whyGone);
    this.links = new StepLinks(KeyRecords.of(context));
  }

  public Recipes recipes() {
    return recipes;
  }

  /** The trace for a request of a run or a job, which begins with its name. */
  public static String traceOf(TaskId starter, String request) {
    return TaskOrigin.Step.trace(
        starter, Digest.of(request.getBytes(StandardCharsets.UTF_8)).shortForm());
  }

  /** Answers a submission with the option {@code reuse}, whose files the caller has checked. */
  public Outcome submit(TaskId request, NetworkTask body, Principal who, boolean erasable) {
    NetworkTask.Need need = body.loads().getFirst();
    Recipe recipe = recipes.of(need.component(), need.range(), body.work().operation());
    Asker asker = new Asker(who, request.value(), recipe, recipes.settings(recipe), erasable);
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
  public Found obtain(Asker asker, Digest key, Work work, @Nullable TaskId user) {
    return obtain(asker, new Wanted(key, work), find(asker, key, work), user);
  }

  /** The same after {@link #findAll} has had this outcome. */
  public Found obtain(Asker asker, Wanted wanted, Found found, @Nullable TaskId user) {
    NetworkTask body = asker.recipe().task(wanted.work());
    return search.obtain(
        asker,
        wanted,
        found,
        task -> {
          policy.refusalOfOwn(task, body, asker.who()).ifPresent(Outcome::orThrow);
          if (!found.isOwn()) {
            recipes.baselines().requireAllowed(asker.recipe());
          }
          if (user != null && asker.erasable()) {
            var _ = EntityClient.reading(() -> links.add(user, task));
          }
        },
        refused -> requireDelay(refused, body));
  }

  private void requireDelay(TaskReply.Refused refused, NetworkTask body) {
    NetworkTask.Need need = body.loads().getFirst();
    boolean isBehind =
        refused.reason() == TaskReply.Reason.NO_RELEASE
            && refused.lacksOwnRelease()
            && recipes.context().registry().resolve(need.component(), need.range()).isPresent();
    if (!isBehind && refused.reason() != TaskReply.Reason.QUEUE_FULL) {
      throw new ApiException(ApiError.CONFLICT, refused.text());
    }
  }

  /** The found task, if the policy lets the asker run the work, whether or not it has run. */
  public Found allowed(Asker asker, Work work, Found found) {
    policy
        .refusal(found.task(), asker.recipe().task(work), asker.who())
        .ifPresent(Outcome::orThrow);
    return found;
  }

  /** See {@link TaskSearch#find}. */
  public Found find(Asker asker, Digest key, Work work) {
    return search.find(asker, key, work);
  }

  /** See {@link TaskSearch#findAll}. */
  public List<Found> findAll(Asker asker, List<Wanted> wanted, int room) {
    return search.findAll(asker, wanted, room, this::areKept);
  }

  private boolean areKept(List<StoredTask> tasks) {
    // Only its entity knows whether a task is erased, and the files of a list may be very many.
    if (tasks.stream().anyMatch(task -> task.isErasable() || ListedFiles.hasList(task.outputs()))) {
      return false;
    }
    try {
      files.keepAll(
          TaskFile.contents(tasks.stream().flatMap(task -> task.outputs().stream()).toList()));
      return true;
    } catch (FileStoreException _) {
      return false;
    }
  }

  /** Renews the retention of a successful task's outputs, unless they or the task are gone. */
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
  public TaskReply.Description describe(TaskId task) {
    if (asking.untilAnswered(TaskActor.KEY, task.value(), TaskCommand.Describe::new)
        instanceof TaskReply.Description known) {
      return known;
    }
    throw new ApiException(ApiError.UNAVAILABLE, "task %s did not describe itself".formatted(task));
  }

  /** Cancels a task if the request with this trace has started it. */
  public void cancel(TaskId task, String principal, String trace) {
    if (asking.names(TaskActor.KEY).first(task.value()).stream()
        .anyMatch(first -> TaskSearch.isOwn(first.cause(), principal, trace))) {
      Cause cause = new Cause(principal, "cancel", null, trace);
      var _ =
          asking.<TaskCommand, TaskReply>untilAnswered(
              TaskActor.KEY, task.value(), replyTo -> new TaskCommand.Cancel(cause, replyTo));
    }
  }
}
