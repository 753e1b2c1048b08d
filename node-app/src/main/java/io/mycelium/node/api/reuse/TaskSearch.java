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
import io.mycelium.api.Steps;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.reuse.SharedTasks.Asker;
import io.mycelium.node.api.reuse.SharedTasks.Found;
import io.mycelium.node.api.task.StoredTasks;
import io.mycelium.persistence.JournalReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Counts through the tasks of a key, up to one that can be used or a free id. Calls block. */
public final class TaskSearch {
  private static final int CHECKED_AT_ONCE = 8;

  private final EntityClient asking;
  private final StoredTasks stored;
  private final UnfinishedReruns reruns;
  private final FilledStateFolders filled;
  private final ComponentRegistry registry;
  private final Function<StoredTask, Optional<String>> whyGone;
  private volatile @Nullable RanReleases releases;

  /**
   * Work with its key.
   *
   * @param reused the result that the asker has already taken for it, and keeps despite reruns
   */
  public record Wanted(Digest key, Work work, @Nullable TaskId reused) {
    /** Work for which the asker has taken no result. */
    public Wanted(Digest key, Work work) {
      this(key, work, null);
    }
  }

  /** A search in this journal; {@code whyGone} says why a task's outputs can't be had. */
  public TaskSearch(
      Entities entities,
      JournalReader journal,
      ComponentRegistry registry,
      Function<StoredTask, Optional<String>> whyGone) {
    this.asking = new EntityClient(entities, journal);
    this.stored = new StoredTasks(journal);
    this.reruns = new UnfinishedReruns(journal);
    this.filled = new FilledStateFolders(journal);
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
    return obtain(asker, new Wanted(key, work), find(asker, key, work), admit, requireDelay);
  }

  /** The same after a search that has just had this outcome. */
  Found obtain(
      Asker asker,
      Wanted wanted,
      Found found,
      Consumer<TaskId> admit,
      Consumer<TaskReply.Refused> requireDelay) {
    NetworkTask body = asker.recipe().task(wanted.work());
    for (Found free = found; ; free = find(asker, wanted.key(), wanted.work())) {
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
    return choose(asker, new Wanted(key, work), tasksOf(asker, List.of(key)).getFirst(), whyGone);
  }

  /**
   * Like {@link #find} for the first of many items, with a few reads of the journal for all. The
   * answer ends once it has {@code room} items that have not succeeded.
   *
   * @param areKept renews the outputs of succeeded tasks together; false if any may be gone
   */
  List<Found> findAll(
      Asker asker, List<Wanted> wanted, int room, Predicate<List<StoredTask>> areKept) {
    List<List<Optional<StoredTask>>> tasks =
        tasksOf(asker, wanted.stream().map(Wanted::key).toList());
    List<Found> hoped =
        first(
            IntStream.range(0, wanted.size())
                .mapToObj(i -> choose(asker, wanted.get(i), tasks.get(i), _ -> Optional.empty())),
            room);
    List<StoredTask> succeeded = hoped.stream().flatMap(is -> success(is).stream()).toList();
    if (succeeded.isEmpty() || areKept.test(succeeded)) {
      return hoped;
    }
    List<Found> checked =
        IntStream.range(0, hoped.size())
            .boxed()
            .gather(
                Gatherers.mapConcurrent(
                    CHECKED_AT_ONCE, i -> choose(asker, wanted.get(i), tasks.get(i), whyGone)))
            .toList();
    return first(checked.stream(), room);
  }

  /** The first outcomes, until {@code room} have not succeeded or their outputs fill an answer. */
  private static List<Found> first(Stream<Found> all, int room) {
    List<Found> found = new ArrayList<>();
    Iterator<Found> rest = all.iterator();
    for (int left = room, outputs = 0;
        left > 0 && outputs <= Steps.MAX_PER_CALL && rest.hasNext(); ) {
      found.add(rest.next());
      Optional<StoredTask> task = success(found.getLast());
      left -= task.isPresent() ? 0 : 1;
      outputs += task.map(is -> is.outputs().size()).orElse(0);
    }
    return found;
  }

  private static Optional<StoredTask> success(Found found) {
    return Optional.ofNullable(found.events()).filter(StoredTask::hasSucceeded);
  }

  private Found choose(
      Asker asker,
      Wanted wanted,
      List<Optional<StoredTask>> tasks,
      Function<StoredTask, Optional<String>> whyGone) {
    // It has passed all checks, so only what would rule out an own result does so now.
    Optional<StoredTask> kept =
        tasks.stream()
            .flatMap(Optional::stream)
            .filter(task -> task.hasSucceeded() && task.first().task().equals(wanted.reused()))
            .filter(task -> objection(asker, task, true, whyGone).isEmpty())
            .findFirst();
    if (kept.isPresent()) {
      return found(kept.get(), isOwn(asker, kept.get()));
    }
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
      } else if (!own && ReuseDecisions.waitsOtherwise(task, wanted.work())) {
        objection = "the earlier task waits for another kind of node";
      } else if (!own && ReuseDecisions.isLaxer(task, wanted.work(), asker.cause())) {
        objection = "the earlier task may succeed although processes are killed";
      } else {
        objection = objection(asker, task, own, whyGone);
        if (objection.isEmpty()) {
          return own && !task.hasSucceeded()
              ? found(task, true)
              : ownAmong(asker, tasks.subList(index + 1, tasks.size()), own)
                  .orElse(found(task, own));
        }
      }
    }
    TaskId free = TaskOrigin.Step.idOf(wanted.key(), tasks.size() + 1);
    return Found.of(free, Launch.Status.DELAYED, objection, false);
  }

  /** The tasks of each key by their number; empty for an archived one. */
  private List<List<Optional<StoredTask>>> tasksOf(Asker asker, List<Digest> keys) {
    Map<Digest, List<Optional<StoredTask>>> tasks = new HashMap<>();
    keys.forEach(key -> tasks.put(key, new ArrayList<>()));
    List<Digest> open = keys.stream().distinct().toList();
    for (int number = 1; !open.isEmpty(); number++) {
      Map<TaskId, Digest> asked = new LinkedHashMap<>();
      for (Digest key : open) {
        asked.put(TaskOrigin.Step.idOf(key, number), key);
      }
      Map<TaskId, Optional<StoredTask>> found = stored.findAll(asked.keySet());
      asked.keySet().retainAll(found.keySet());
      asked.forEach((id, key) -> Objects.requireNonNull(tasks.get(key)).add(found.get(id)));
      open = List.copyOf(asked.values());
    }
    if (tasks.values().stream().anyMatch(known -> !known.isEmpty())) {
      reruns.refresh();
      if (!asker.takesHiddenInputs()) {
        filled.refresh();
      }
    }
    return keys.stream().map(tasks::get).toList();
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
        .filter(task -> isOwn(asker, task) && objection(asker, task, true, whyGone).isEmpty())
        .findFirst()
        .map(task -> found(task, true));
  }

  /** Another step of the same run may have started equal work, which is no rerun. */
  private static boolean isOwn(Asker asker, StoredTask task) {
    Cause cause = task.first().cause();
    return isOwn(cause, asker.who().name(), asker.trace())
        && (!asker.reruns() || Reruns.isMarked(cause));
  }

  private String objection(
      Asker asker, StoredTask task, boolean own, Function<StoredTask, Optional<String>> whyGone) {
    return ReuseDecisions.objection(task, asker.recipe(), own, releases(), asker.settings())
        .or(() -> own ? Optional.empty() : doubt(asker, task))
        .or(() -> whyGone.apply(task))
        .orElse("");
  }

  /** Why another's result may differ from a new one, although its key is right. */
  private Optional<String> doubt(Asker asker, StoredTask task) {
    if (reruns.outdate(task, asker)) {
      return Optional.of("the earlier result is from before an unfinished --rerun");
    }
    return asker.takesHiddenInputs()
        ? Optional.empty()
        : ReuseDecisions.hiddenInput(
            task, asker.cause(), filled.contains(asker.recipe().component()));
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
