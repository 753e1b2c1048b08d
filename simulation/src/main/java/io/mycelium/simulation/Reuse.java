package io.mycelium.simulation;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskState;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import io.mycelium.audit.retention.Retained;
import io.mycelium.node.api.reuse.SharedTasks;
import io.mycelium.node.api.reuse.TaskSearch;
import io.mycelium.testbed.LoggedEvent;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Asks for equal work through the product's search, and checks what that shares. */
final class Reuse {
  private static final String INVARIANT = "EQUAL_WORK_ONCE";
  private static final long POLL_MS = 3_000;

  private final World world;

  /** The keys of which a task has left the journal; a search may count past the gap. */
  private final Set<String> withGaps = new HashSet<>();

  private final Set<TaskId> succeeded = new HashSet<>();
  private int launches;

  Reuse(World world) {
    this.world = world;
  }

  /** Two members ask for one of three pieces of work at once. The third always fails. */
  void request(Step step) {
    int kind = step.number() % 3;
    Work work =
        Workload.work(kind == 2 ? "fail-1500" : "run-4000", Work.MAX_TIME_LIMIT)
            .withInput(new byte[] {(byte) kind});
    for (int asker = 0; asker < 2; asker++) {
      String trace = Workload.idOf(step) + "-" + asker;
      boolean cancels = step.forMs() % 8 == asker;
      world.threads.onMember(
          step.number() + asker, trace, node -> check(work, await(node, work, trace, cancels)));
    }
  }

  /** The recipe of some work. */
  static Recipe recipe(Work work) {
    return new Recipe(
        SignedReleases.STEP,
        SignedReleases.VERSIONS.getFirst(),
        Recipe.contentOf(
            SignedReleases.REGISTRY.log().releases(SignedReleases.STEP),
            SignedReleases.STEP,
            work.operation()),
        Recipe.digest(Map.of()),
        List.of(),
        false);
  }

  private SharedTasks.Found obtain(NodeProcess node, Work work, String trace) {
    Recipe recipe = recipe(work);
    SharedTasks.Asker asker =
        new SharedTasks.Asker(
            Workload.ADMIN,
            trace,
            recipe,
            new TreeMap<>(Map.of(Long.MIN_VALUE, recipe.settings())),
            false);
    TaskSearch search =
        new TaskSearch(
            world.threads.entities(node),
            new SimulatedReader(world),
            SignedReleases.REGISTRY,
            _ -> Optional.empty());
    return search.obtain(asker, recipe.key(work, ""), work, _ -> {}, _ -> {});
  }

  /** Launches an item of a job with reuse. All such jobs have the same items. */
  CompletableFuture<Launch> launch(NodeProcess node, JobName name, JobState job, int item) {
    if (job.cancelledBy() != null) {
      return CompletableFuture.completedFuture(Launch.failed("the job was cancelled"));
    }
    Work work = job.plan().template().work().withInput(new byte[] {(byte) item});
    CompletableFuture<Launch> launch = new CompletableFuture<>();
    world.threads.start(
        node,
        "%s-%d".formatted(name.task(item), ++launches),
        _ -> {
          Launch known = Launch.delayed("the search has failed");
          try {
            SharedTasks.Found found = obtain(node, work, name.value());
            if (found.launch().hasEnded()) {
              check(work, found);
            }
            if (found.launch().status() == Launch.Status.SUCCEEDED) {
              succeeded.add(name.task(item));
            }
            known = found.launch();
          } finally {
            Launch last = known;
            node.afterMs(0, () -> launch.complete(last));
          }
        });
    return launch;
  }

  /** Whether the search has found a result for an item. */
  boolean hasResult(TaskId item) {
    return succeeded.contains(item);
  }

  private SharedTasks.Found await(NodeProcess node, Work work, String trace, boolean cancels) {
    while (true) {
      SharedTasks.Found found = obtain(node, work, trace);
      if (found.launch().hasEnded()) {
        return found;
      }
      if (cancels && found.isOwn()) {
        world.clients.<TaskCommand, TaskReply>ask(
            TaskActor.KEY,
            found.task().value(),
            to -> new TaskCommand.Cancel(Workload.CAUSE, to),
            _ -> {});
      }
      world.threads.pause(POLL_MS);
    }
  }

  /** A simulated operation returns its input. */
  private void check(Work work, SharedTasks.Found found) {
    StoredTask task = Objects.requireNonNull(found.events());
    world.story.note(found.task() + (found.isOwn() ? " is its asker's own" : " is reused"));
    world.safety.require(
        task.hasSucceeded() ? Arrays.equals(task.result(), work.input()) : found.isOwn(),
        INVARIANT,
        () -> found.task() + " is reused, but has failed or done other work");
  }

  void removed(TaskId task) {
    keyOf(task.value()).ifPresent(withGaps::add);
  }

  void stored(LoggedEvent event) {
    String task = Retained.nameOf(event.entity());
    Optional<String> key = keyOf(task);
    if (event.number() > 1 || key.isEmpty() || withGaps.contains(key.get())) {
      return;
    }
    world.journal.tasks.states.forEach(
        (other, state) ->
            world.safety.require(
                other.equals(task)
                    || !keyOf(other).equals(key)
                    || (state instanceof TaskState.Ended end
                        && end.outcome() != TaskState.Outcome.SUCCEEDED),
                INVARIANT,
                () -> "%s repeats the work of %s".formatted(task, other)));
  }

  private static Optional<String> keyOf(String task) {
    return TaskOrigin.claimedBy(task, TaskOrigin.Step.class).map(TaskOrigin.Step::key);
  }
}
