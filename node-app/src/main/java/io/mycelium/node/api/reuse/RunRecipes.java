package io.mycelium.node.api.reuse;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.step.StepLogCommand;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.api.Steps;
import io.mycelium.api.TaskId;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.persistence.JournalReader;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives each step of a run one recipe, from the run's submission or retry to its end. Equal recipes
 * make equal keys, so every attempt finds the tasks of the earlier ones. Thread-safe; calls block.
 *
 * <p>INVARIANT: the recipes of all known steps are in the run's record before it submits a task.
 * Until then they are only in memory, so a dry run writes nothing.
 */
public final class RunRecipes {
  private static final int MAX_KEPT = 64;

  /** Recipes with more characters of settings get an event each, to fit into messages. */
  private static final int MAX_SHARED_CHARACTERS = 64 << 10;

  private final EntityClient asking;
  private final JournalReader journal;
  private final SequencedMap<Attempt, Chosen> kept = new LinkedHashMap<>();

  /** An attempt of a run; {@code request} differs for each submission and retry. */
  public record Attempt(TaskId run, String request, long number) {}

  public RunRecipes(EntityClient asking, JournalReader journal) {
    this.journal = journal;
    this.asking = asking;
  }

  /**
   * The recipe of a step.
   *
   * @param submits whether the caller is about to submit the step's tasks
   * @param current asked unless the step has a recipe; one without a baseline is not kept
   */
  public Recipe of(Attempt attempt, Steps.Step step, boolean submits, Supplier<Recipe> current) {
    return chosen(attempt).of(step, submits, current);
  }

  private synchronized Chosen chosen(Attempt attempt) {
    Chosen chosen = kept.computeIfAbsent(attempt, Chosen::new);
    kept.putLast(attempt, chosen);
    if (kept.size() > MAX_KEPT) {
      kept.pollFirstEntry();
    }
    return chosen;
  }

  private final class Chosen {
    private final Attempt attempt;
    private final Map<String, Recipe> unrecorded = new HashMap<>();
    private final Map<String, String> ranges = new HashMap<>();
    private @Nullable Map<String, Recipe> recorded;

    Chosen(Attempt attempt) {
      this.attempt = attempt;
    }

    synchronized Recipe of(Steps.Step asked, boolean submits, Supplier<Recipe> current) {
      String step = "%s %s/%s".formatted(asked.name(), asked.component(), asked.operation());
      recorded = recorded == null ? read() : recorded;
      if (!recorded.containsKey(step) && !unrecorded.containsKey(step)) {
        Recipe recipe = current.get();
        if (recipe.baseline() == null) {
          return recipe;
        }
        unrecorded.put(step, recipe);
        ranges.putIfAbsent(asked.name(), asked.versions());
      }
      if (submits && !unrecorded.isEmpty()) {
        parts().forEach(this::append);
        // An earlier attempt may have been first.
        recorded = read();
        unrecorded.keySet().removeAll(recorded.keySet());
      }
      return Objects.requireNonNull(recorded.getOrDefault(step, unrecorded.get(step)));
    }

    private Stream<Map<String, Recipe>> parts() {
      long characters =
          unrecorded.values().stream()
              .flatMap(recipe -> Stream.ofNullable(recipe.baseline()))
              .mapToLong(baseline -> baseline.settings().toString().length())
              .sum();
      return characters <= MAX_SHARED_CHARACTERS
          ? Stream.of(unrecorded)
          : unrecorded.entrySet().stream().map(each -> Map.of(each.getKey(), each.getValue()));
    }

    private void append(Map<String, Recipe> recipes) {
      var event =
          new StepsRecorded(attempt.number(), attempt.request(), List.of(), recipes, ranges);

      Cause cause = new Cause("core:task", "record-steps", attempt.run(), attempt.request());
      var _ =
          asking.<StepLogCommand, StepLogActor.Stored>untilAnswered(
              StepLogActor.KEY,
              attempt.run().value(),
              replyTo -> new StepLogCommand.Append(event, cause, replyTo));
      ranges.clear();
    }

    private Map<String, Recipe> read() {
      return EntityClient.reading(
          () -> {
            Map<String, Recipe> recipes = new HashMap<>();
            journal.forEach(
                StepLogActor.entityOf(attempt.run()),
                1,
                row -> {
                  StepsRecorded event = StepLogActor.EVENTS.decode(row.envelope().payload());
                  if (event.request().equals(attempt.request())) {
                    event.recipes().forEach(recipes::putIfAbsent);
                  }
                });
            return recipes;
          });
    }
  }
}
