package io.mycelium.node.api.reuse;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.step.RanReleases;
import io.mycelium.actors.step.ReuseDecisions;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskState;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.reuse.SharedTasks.Asker;
import io.mycelium.node.api.reuse.SharedTasks.Found;
import io.mycelium.node.api.task.StoredTasks;
import io.mycelium.persistence.JournalReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Counts through the tasks of a key, up to one that can be used or a free id. Calls block. */
public final class TaskSearch {
  private final EntityClient asking;
  private final StoredTasks stored;
  private final ComponentRegistry registry;
  private final Function<StoredTask, Optional<String>> whyGone;
  private volatile @Nullable RanReleases releases;

  /** A search in this journal; {@code whyGone} says why a task's outputs can't be had. */
  public TaskSearch(
      Entities entities,
      JournalReader journal,
      ComponentRegistry registry,
      Function<StoredTask, Optional<String>> whyGone) {
    this.asking = new EntityClient(entities, journal);
    this.stored = new StoredTasks(journal);
    this.registry = registry;
    this.whyGone = whyGone;
  }

  /**
   * Finds the task with this key, and submits the work if there is none.
   *
   * @param admit gets each id before it is returned or submitted, and throws to refuse it
   * @param requireDelay throws unless the refusal of a submission only delays the work
   */
  public Found obtain(
      Asker asker,
      Digest key,
      Work work,
      Consumer<TaskId> admit,
      Consumer<TaskReply.Refused> requireDelay) {
    NetworkTask body = asker.recipe().task(work);
    while (true) {
      Found free = find(asker, key, work);
      admit.accept(free.task());
      if (free.launch().status() != Launch.Status.DELAYED) {
        return free;
      }
      TaskReply reply =
          asking.untilAnswered(
              TaskActor.KEY,
              free.task().value(),
              replyTo -> new TaskCommand.Submit(body, asker.cause(), replyTo, asker.erasable()));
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
        requireDelay.accept(refused);
        return Found.of(free.task(), Launch.Status.DELAYED, refused.text(), false);
      }
    }
  }

  /**
   * A usable task with this key, or else the next free id. That is the asker's own, or the first
   * one that no rerun has replaced.
   */
  Found find(Asker asker, Digest key, Work work) {
    List<Optional<StoredTask>> tasks = tasksOf(key);
    int replaced = Reruns.replaced(tasks, asker.who().name());
    String objection = "";
    for (int index = 0; index < tasks.size(); index++) {
      StoredTask task = tasks.get(index).orElse(null);
      boolean own = task != null && isOwn(asker, task);
      if (asker.reruns() && !own) {
        objection = "the run was told to repeat it";
      } else if (task == null) {
        objection = "the earlier task is archived";
      } else if (!own && index < replaced) {
        objection = "the earlier result is replaced";
      } else if (!own && ReuseDecisions.waitsOtherwise(task, work)) {
        objection = "the earlier task waits for another kind of node";
      } else {
        objection = objection(asker, task, own);
        if (objection.isEmpty()) {
          return own && !task.hasSucceeded()
              ? found(task, true)
              : ownAmong(asker, tasks.subList(index + 1, tasks.size()), own)
                  .orElse(found(task, own));
        }
      }
    }
    TaskId free = TaskOrigin.Step.idOf(key, tasks.size() + 1);
    return Found.of(free, Launch.Status.DELAYED, objection, false);
  }

  /** The tasks of a key by their number; empty for an archived one. */
  private List<Optional<StoredTask>> tasksOf(Digest key) {
    List<Optional<StoredTask>> tasks = new ArrayList<>();
    while (true) {
      TaskId id = TaskOrigin.Step.idOf(key, tasks.size() + 1);
      Optional<StoredTask> task = stored.find(id);
      if (task.isEmpty() && !stored.isArchived(id)) {
        return tasks;
      }
      tasks.add(task);
    }
  }

  /**
   * An earlier task can become usable after the asker has started its own, which then counts. With
   * {@code onlyOpen}, it counts until it ends.
   */
  private Optional<Found> ownAmong(
      Asker asker, List<Optional<StoredTask>> later, boolean onlyOpen) {
    return later.stream()
        .flatMap(Optional::stream)
        .filter(task -> !(onlyOpen && task.state() instanceof TaskState.Ended))
        .filter(task -> isOwn(asker, task) && objection(asker, task, true).isEmpty())
        .findFirst()
        .map(task -> found(task, true));
  }

  /** Another step of the same run may have started equal work, which is no rerun. */
  private static boolean isOwn(Asker asker, StoredTask task) {
    Cause cause = task.first().cause();
    return isOwn(cause, asker.who().name(), asker.trace())
        && (!asker.reruns() || Reruns.isMarked(cause));
  }

  private String objection(Asker asker, StoredTask task, boolean own) {
    return ReuseDecisions.objection(task, asker.recipe(), own, releases(), asker.settings())
        .or(() -> whyGone.apply(task))
        .orElse("");
  }

  @SuppressWarnings("ReferenceEquality") // Each state of the log is one object.
  private RanReleases releases() {
    ReleaseLog log = registry.verified();
    RanReleases known = releases;
    if (known == null || known.log() != log) {
      known = new RanReleases(log);
      releases = known;
    }
    return known;
  }

  static boolean isOwn(Cause cause, String principal, String trace) {
    return cause.principal().equals(principal) && Reruns.unmarked(cause).equals(trace);
  }

  private static Found found(StoredTask task, boolean own) {
    TaskId id = task.first().task();
    if (!(task.state() instanceof TaskState.Ended end)) {
      return Found.of(id, Launch.Status.OPEN, "", own);
    }
    Launch.Status status = task.hasSucceeded() ? Launch.Status.SUCCEEDED : Launch.Status.FAILED;
    // The message of an erasable task must stay out of other events.
    String reason = task.isErasable() && !task.hasSucceeded() ? "see its task" : end.reason();
    return new Found(id, new Launch(status, reason, new Launch.Shared(id, own)), task);
  }
}
