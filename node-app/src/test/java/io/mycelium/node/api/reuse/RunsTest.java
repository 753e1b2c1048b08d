package io.mycelium.node.api.reuse;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.step.RunSteps;
import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.step.StepLogCommand;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskState;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Steps;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.TimedJournal;
import io.mycelium.node.api.task.TaskBodies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.Test;

/** The facts that the node keeps of a run beyond its attempts. */
final class RunsTest {
  private static final NetworkTask BODY =
      TaskBodies.of(TaskTemplate.of("count", "main").submission("books"));
  private static final Digest ANY = Digest.of(new byte[0]);

  private final TimedJournal journal = new TimedJournal();
  private final List<String> cancelled = new ArrayList<>();
  private final EntityClient asking = new EntityClient(new Recording(), journal);

  @Test
  void submittedRecipe_neverChangesWithinARequest_throughRestartsAndLateAttempts() {
    RandomGenerator random = new SplittableRandom(1);
    List<RunRecipes> nodes = new ArrayList<>(List.of(started(), started()));
    Map<String, Recipe> used = new HashMap<>();
    for (int change = 0; change < 800; change++) {
      Recipe current = recipe(change);
      int node = random.nextInt(nodes.size());
      if (random.nextInt(10) == 0) {
        nodes.set(node, started());
      }
      var attempt = new RunRecipes.Attempt(new TaskId("run"), "try " + change / 40, node + 1);
      String step = "s" + random.nextInt(5);
      boolean submits = random.nextBoolean();
      int events = journal.size();

      Recipe recipe = nodes.get(node).of(attempt, step(step, "*"), submits, () -> current);

      assertThat(recipe.version()).isGreaterThanOrEqualTo(recipe(change / 40 * 40).version());
      if (submits) {
        assertThat(used.computeIfAbsent(attempt.request() + step, _ -> recipe)).isEqualTo(recipe);
      } else {
        assertThat(journal.size()).as("a dry run writes nothing").isEqualTo(events);
      }
    }
  }

  @Test
  void laterStep_keepsTheRecipeFromTheStart_afterARestart() {
    RunRecipes before = started();
    var first = new RunRecipes.Attempt(new TaskId("run"), "request", 1);
    var _ = before.of(first, step("later", "*"), false, () -> recipe(1));
    var _ = before.of(first, step("early", "*"), true, () -> recipe(1));

    var second = new RunRecipes.Attempt(first.run(), first.request(), 2);
    assertThat(started().of(second, step("later", "*"), false, () -> recipe(2)))
        .isEqualTo(recipe(1));
  }

  @Test
  void record_hasTheRangeThatAStepHasAskedFor_throughLaterAttempts_untilARetry() {
    RunRecipes recipes = started();
    var first = new RunRecipes.Attempt(new TaskId("run"), "request", 1);
    var _ = recipes.of(first, step("a", "[1.0.0,2.0.0)"), false, () -> recipe(1));
    var _ = recipes.of(first, step("a", "1.0.1"), true, () -> recipe(1));
    RunSteps steps = new RunSteps();
    journal.forEach(
        StepLogActor.entityOf(first.run()),
        1,
        row -> steps.add(StepLogActor.EVENTS.decode(row.envelope().payload())));

    steps.add(new StepsRecorded(2, "request", List.of()));
    assertThat(steps.versions("a")).isEqualTo("[1.0.0,2.0.0)");
    steps.add(new StepsRecorded(3, "retry", List.of()));
    assertThat(steps.versions("a")).isEqualTo("*");
  }

  private static Steps.Step step(String name, String versions) {
    return new Steps.Step(name, "count", versions, "main", List.of(), Map.of(), Optional.empty());
  }

  @Test
  void steps_ofARunThatIsCancelledWithoutAnAttempt_areCancelled_andNoOthers() {
    CancelledRuns runs = new CancelledRuns(asking, journal);
    List<String> starters = List.of("cancelled", "open", "job.books");
    for (String run : starters.subList(0, 2)) {
      write(run, new TaskEvent.Submitted(new TaskId(run), BODY, ANY, Cause.of("ada", "submit")));
    }
    for (int index = 0; index < starters.size(); index++) {
      TaskId step = TaskOrigin.Step.idOf(ANY, index + 1);
      String trace = SharedTasks.traceOf(new TaskId(starters.get(index)), "request");
      Cause cause = new Cause("ada", TaskOrigin.Step.COMMAND, null, trace);
      TaskState open =
          new TaskState.Absent().after(new TaskEvent.Submitted(step, BODY, ANY, cause));
      runs.checked(
          step,
          (TaskState.Open) open,
          () -> {
            throw new AssertionError("the activity costs a placement");
          });
    }
    runs.sweep();
    assertThat(cancelled).isEmpty();

    write("cancelled", new TaskEvent.Cancelled(0, "cancelled by ada"));
    runs.sweep();

    assertThat(cancelled).containsExactly(TaskOrigin.Step.idOf(ANY, 1).value());
  }

  private void write(String task, TaskEvent event) {
    journal.write("Task|" + task, 0, TaskActor.EVENTS.encode(event));
  }

  private RunRecipes started() {
    return new RunRecipes(asking, journal);
  }

  private static Recipe recipe(int change) {
    Version version = Version.parse("1.0." + change);
    Map<String, String> settings = Map.of("count:level on all", "x".repeat(change * 40));
    return new Recipe(
        new ComponentId("count"),
        version,
        ANY,
        Recipe.digest(settings),
        List.of(),
        false,
        new Baseline(version, false, List.of(), settings));
  }

  /** Stores the events of runs, and notes any other request as a cancellation. */
  private final class Recording implements Entities {
    @Override
    public <M> void tell(EntityTypeKey<M> key, String id, M message) {
      throw new AssertionError(message);
    }

    @Override
    @SuppressWarnings({"unchecked", "NullAway"}) // The answer needs no actor.
    public <M, R> CompletionStage<R> ask(
        EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> message, Duration timeout) {
      if (message.apply(null) instanceof StepLogCommand.Append append) {
        journal.write(
            StepLogActor.entityOf(new TaskId(id)), 0, StepLogActor.EVENTS.encode(append.event()));
        return CompletableFuture.completedFuture((R) new StepLogActor.Stored());
      }
      cancelled.add(id);
      return CompletableFuture.completedFuture((R) new TaskReply.Unknown(new TaskId(id)));
    }
  }
}
