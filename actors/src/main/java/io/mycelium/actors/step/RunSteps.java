package io.mycelium.actors.step;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The steps of a run's latest attempt, folded from its record. Not thread-safe. */
public final class RunSteps {
  private final Map<String, StepsRecorded.Step> steps = new LinkedHashMap<>();
  private final Map<String, Map<String, StepsRecorded.Item>> items = new HashMap<>();
  private long attempt;
  private String request = "";

  /** Takes the next event, unless it comes from an attempt that has been superseded. */
  public void add(StepsRecorded event) {
    if (event.attempt() > attempt) {
      attempt = event.attempt();
      request = event.request();
      steps.clear();
      items.clear();
    }
    if (event.attempt() == attempt) {
      for (StepsRecorded.Step step : event.steps()) {
        steps.put(step.name(), step);
        Map<String, StepsRecorded.Item> known =
            items.computeIfAbsent(step.name(), _ -> new LinkedHashMap<>());
        step.changed().forEach(item -> known.put(item.name(), item));
      }
    }
  }

  /** See {@link StepsRecorded#request}; empty before the first event. */
  public String request() {
    return request;
  }

  /** The attempt of the run; 0 before the first event. */
  public long attempt() {
    return attempt;
  }

  /** The steps, each after those that it needs. */
  public List<StepsRecorded.Step> steps() {
    return List.copyOf(steps.values());
  }

  /** The items of a step that have started, in that order. */
  public Collection<StepsRecorded.Item> items(String step) {
    return Collections.unmodifiableCollection(items.getOrDefault(step, Map.of()).values());
  }
}
