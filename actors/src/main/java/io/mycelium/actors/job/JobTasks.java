package io.mycelium.actors.job;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.TaskId;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Launches, follows and cancels the tasks of a job's open items. Only the entity calls it.
 *
 * <p>Of a {@link Batch}, only the first item without an outcome has an open task: the batch's, and
 * after that its own.
 *
 * <p>The task of an item that reuses work may belong to others too. When it ends or the job is
 * cancelled, the item is launched again, and the launcher says what that means for it.
 */
final class JobTasks {
  /** The most launches under way, so that a wide job sends no burst to the journal. */
  private static final int MAX_LAUNCHING = 64;

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);

  private final JobName name;
  private final Entities entities;
  private final JobPorts.Launcher launcher;
  private final ActorRef<TaskReply> replyTo;
  private final Runnable wake;
  private final Map<Integer, CompletableFuture<Launch>> launching = new HashMap<>();
  private final Map<Integer, Launch> known = new HashMap<>();
  private final Map<TaskId, Integer> followed = new HashMap<>();

  /** The open tasks of the items that reuse work. */
  private final Map<Integer, TaskId> shared = new TreeMap<>();

  /** The first items of the open batches whose tasks have ended, or were never made. */
  private final Set<Integer> endedBatches = new HashSet<>();

  private String delay = "";
  private boolean lastLaunchDelayed;

  JobTasks(JobName name, JobPorts ports, ActorRef<TaskReply> replyTo, Runnable wake) {
    this.name = name;
    this.entities = ports.entities();
    this.launcher = ports.launchers().apply(name);
    this.replyTo = replyTo;
    this.wake = wake;
  }

  /** Forgets all answers: another writer may have retried the job while this one restarted. */
  void reset() {
    launching.clear();
    known.clear();
    followed.clear();
    shared.clear();
    endedBatches.clear();
  }

  Map<Integer, Launch> known() {
    return Collections.unmodifiableMap(known);
  }

  /** Why an open item does not run; empty if no reason is known. */
  String delay() {
    return known.values().stream()
        .filter(JobTasks::isDelayed)
        .map(Launch::reason)
        .findFirst()
        .orElse(delay);
  }

  /** Whether the job has no open task, and its last attempt to submit one was put off. */
  boolean isBlocked() {
    return lastLaunchDelayed && followed.isEmpty() && shared.isEmpty();
  }

  /** Forgets the items whose ends are stored, and takes the next step for each open one. */
  void advance(JobState state) {
    known.keySet().retainAll(Set.copyOf(state.items().open()));
    Set<Integer> batches = new HashSet<>();
    for (int item : state.items().open()) {
      if (known.getOrDefault(item, Launch.OPEN).hasEnded()
          || !batches.add(state.plan().firstOfBatch(item))) {
        continue;
      }
      CompletableFuture<Launch> launch = launching.get(item);
      if (launch == null && !known.containsKey(item)) {
        launch(state, item);
      } else if (launch != null && launch.isDone()) {
        launching.keySet().remove(item);
        launched(state, item, launch.join());
      }
    }
    endedBatches.retainAll(batches);
  }

  private boolean awaitsBatch(JobState state, int item) {
    return state.plan().batch() > 1 && !endedBatches.contains(state.plan().firstOfBatch(item));
  }

  private void launch(JobState state, int item) {
    if (launching.size() < MAX_LAUNCHING) {
      CompletableFuture<Launch> launch =
          (awaitsBatch(state, item)
                  ? launcher.findBatch(state, item)
                  : launcher.launch(state, item))
              .exceptionally(e -> Launch.delayed(e.toString()));
      launching.put(item, launch);
      var _ = launch.thenRun(wake);
    }
  }

  private void launched(JobState state, int item, Launch launch) {
    lastLaunchDelayed = isDelayed(launch);
    boolean isBatch = awaitsBatch(state, item);
    if (isBatch && launch.hasEnded()) {
      endBatch(state, item, Map.of());
      return;
    }
    known.put(item, launch);
    if (launch.status() == Launch.Status.OPEN && launch.shared() != null) {
      shared.put(item, launch.shared().task());
      tell(launch.shared().task(), new TaskCommand.AwaitEnd(replyTo));
    } else if (launch.status() == Launch.Status.OPEN) {
      TaskId task = isBatch ? name.batch(state.plan(), item) : name.task(item);
      followed.put(task, item);
      follow(state, task);
    }
  }

  private void endBatch(JobState state, int item, Map<Integer, Launch> outcomes) {
    endedBatches.add(state.plan().firstOfBatch(item));
    known.remove(item);
    outcomes.forEach(known::putIfAbsent);
    wake.run();
  }

  /** Forgets all answers about an item, so that it is launched again. */
  void forget(int item) {
    launching.keySet().remove(item);
    known.remove(item);
    followed.remove(name.task(item));
  }

  /** Repeats delayed launches and the requests to tasks, which forget them when they move. */
  void repeat(JobState state) {
    known.values().removeIf(JobTasks::isDelayed);
    followed.keySet().forEach(task -> follow(state, task));
    relaunch(_ -> state.cancelledBy() != null);
    shared.values().forEach(task -> tell(task, new TaskCommand.AwaitEnd(replyTo)));
    followed.entrySet().stream()
        .min(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .or(() -> shared.values().stream().findFirst())
        .ifPresent(oldest -> tell(oldest, new TaskCommand.Describe(replyTo)));
    advance(state);
  }

  private void relaunch(Predicate<TaskId> which) {
    if (shared
        .entrySet()
        .removeIf(item -> which.test(item.getValue()) && known.remove(item.getKey()) != null)) {
      wake.run();
    }
  }

  private void follow(JobState state, TaskId task) {
    Submitter canceller = state.cancelledBy();
    if (canceller != null) {
      tell(task, new TaskCommand.Cancel(canceller.cause("cancel-job"), replyTo));
    }
    tell(task, new TaskCommand.AwaitEnd(replyTo));
  }

  void answered(JobState state, TaskReply reply) {
    switch (reply) {
      case TaskReply.Description task -> {
        delay =
            task.phase() == TaskReply.Phase.SUBMITTED
                ? "task %s: %s".formatted(task.task(), whyWaiting(task))
                : "";
        Launch launch = Launch.of(task);
        TaskOrigin origin = TaskOrigin.claimedBy(task.task());
        if (origin instanceof TaskOrigin.Step) {
          relaunch(id -> task.hasEnded() && id.equals(task.task()));
        } else if (origin instanceof TaskOrigin.Batch) {
          Integer item = task.hasEnded() ? followed.remove(task.task()) : null;
          if (item != null) {
            endBatch(state, item, BatchTasks.outcomes(task, state));
          }
        } else if (state.hasRetries() && launch.status() == Launch.Status.FAILED) {
          confirm(task.task());
        } else {
          settle(task.task(), launch);
        }
      }
      case TaskReply.Unknown(var task) when TaskOrigin.claimedBy(task) instanceof TaskOrigin.Step ->
          relaunch(task::equals);
      case TaskReply.Unknown(var task) ->
          settle(task, Launch.delayed("task %s is submitted again".formatted(task)));
      case TaskReply.Accepted _, TaskReply.Refused _ -> {}
    }
  }

  /** The reason may quote a failure, and reaches the stored notices of problems. */
  private static String whyWaiting(TaskReply.Description task) {
    return task.content() != null && task.attempt() > 0
        ? "it waits for another attempt"
        : task.detail();
  }

  /** Asks again at an address of its own, since a reported failure may predate the retry. */
  private void confirm(TaskId task) {
    Integer item = followed.remove(task);
    if (item != null) {
      CompletableFuture<Launch> status =
          entities
              .<TaskCommand, TaskReply>ask(
                  TaskActor.KEY, task.value(), TaskCommand.Describe::new, ANSWER_LIMIT)
              .toCompletableFuture()
              .handle(
                  (reply, _) ->
                      reply instanceof TaskReply.Description now ? Launch.of(now) : Launch.OPEN);
      launching.put(item, status);
      var _ = status.thenRun(wake);
    }
  }

  private void settle(TaskId task, Launch launch) {
    Integer item = launch.status() == Launch.Status.OPEN ? null : followed.remove(task);
    if (item != null) {
      known.put(item, launch);
      wake.run();
    }
  }

  private static boolean isDelayed(Launch launch) {
    return launch.status() == Launch.Status.DELAYED;
  }

  private void tell(TaskId task, TaskCommand command) {
    entities.tell(TaskActor.KEY, task.value(), command);
  }
}
