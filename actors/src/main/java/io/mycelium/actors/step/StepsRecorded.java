package io.mycelium.actors.step;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.event.Extensible;
import io.mycelium.api.Steps;
import io.mycelium.runtime.event.EventType;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The steps of a run that have changed; the only event of a {@link StepLogActor}.
 *
 * @param attempt the run's attempt; each one records all steps anew
 * @param request identifies the submission or retry of the run
 * @param recipes those that steps keep until the request ends; the first for a step counts
 * @param ranges the versions from which those recipes were chosen, by the step's name
 */
@EventType(name = "run.steps-recorded", version = 2, baseVersion = 1)
public record StepsRecorded(
    long attempt,
    String request,
    List<Step> steps,
    @Added Map<String, Recipe> recipes,
    @Added Map<String, String> ranges)
    implements Extensible {
  /** Copies the collections. */
  public StepsRecorded {
    steps = List.copyOf(steps);
    recipes =
        Collections.unmodifiableMap(new TreeMap<>(Objects.requireNonNullElse(recipes, Map.of())));
    ranges =
        Collections.unmodifiableMap(new TreeMap<>(Objects.requireNonNullElse(ranges, Map.of())));
  }

  /** The progress of steps. */
  public StepsRecorded(long attempt, String request, List<Step> steps) {
    this(attempt, request, steps, Map.of(), Map.of());
  }

  // COMPAT(0.6): 0.4.0 reads only the base version.
  @Override
  public boolean usesAddedFields() {
    return !recipes.isEmpty() || !ranges.isEmpty();
  }

  /** See {@link io.mycelium.api.Steps.Progress}. */
  public record Step(
      String name,
      List<String> needs,
      String release,
      String operation,
      String state,
      int items,
      String reason,
      List<Item> changed) {
    /** The stored form of a step's progress. */
    public static Step of(Steps.Progress step) {
      return new Step(
          step.step(),
          List.copyOf(step.needs()),
          step.release(),
          step.operation(),
          step.state(),
          step.items(),
          step.reason(),
          step.changed().stream().map(is -> new Item(is.item(), is.task(), is.state())).toList());
    }
  }

  /** See {@link io.mycelium.api.Steps.ItemState}. */
  public record Item(String name, String task, String state) {}
}
