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
      Cause cause = new Cause(asker.who().name(), TaskOrigin.Step.COMMAND, null, asker.trace());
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
        requireDelay.accept(refused);
        return Found.of(free.task(), Launch.Status.DELAYED, refused.text(), false);
      }
    }
  }

  /** A usable task with this key, the asker's own or the first, or else the next free id. */
  Found find(Asker asker, Digest key, Work work) {
    String objection = "";
    for (int number = 1; ; number++) {
      TaskId id = TaskOrigin.Step.idOf(key, number);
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
      objection = objection(asker, task, own);
      if (objection.isEmpty()) {
        Found first = found(id, task, own);
        return own && !task.hasSucceeded()
            ? first
            : ownAfter(asker, key, number, own).orElse(first);
      }
    }
  }

  /**
   * An earlier task can become usable after the asker has started its own, which then counts. With
   * {@code onlyOpen}, it counts until it ends.
   */
  private Optional<Found> ownAfter(Asker asker, Digest key, int earlier, boolean onlyOpen) {
    for (int number = earlier + 1; ; number++) {
      TaskId id = TaskOrigin.Step.idOf(key, number);
      StoredTask task = stored.find(id).orElse(null);
      if (task == null && !stored.isArchived(id)) {
        return Optional.empty();
      }
      if (task != null
          && !(onlyOpen && task.state() instanceof TaskState.Ended)
          && isOwn(task.first().cause(), asker.who().name(), asker.trace())
          && objection(asker, task, true).isEmpty()) {
        return Optional.of(found(id, task, true));
      }
    }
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
}
