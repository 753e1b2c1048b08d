package io.mycelium.actors.step;

import io.mycelium.api.TaskId;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The steps of a run's latest attempt, folded from its record. Not thread-safe. */
public final class RunSteps {
  private final Map<String, StepsRecorded.Step> steps = new LinkedHashMap<>();
  private final Map<String, Map<String, StepsRecorded.Item>> items = new HashMap<>();
  private final Map<ItemName, String> reused = new HashMap<>();
  private final Map<String, String> ranges = new HashMap<>();
  private long attempt;
  private String request = "";

  private record ItemName(String step, String item) {}

  /** Takes the next event, unless it comes from an attempt that has been superseded. */
  public void add(StepsRecorded event) {
    if (event.attempt() > attempt) {
      if (!event.request().equals(request)) {
        reused.clear();
        ranges.clear();
      }
      attempt = event.attempt();
      request = event.request();
      steps.clear();
      items.clear();
    }
    if (event.request().equals(request)) {
      event.ranges().forEach(ranges::putIfAbsent);
    }
    if (event.attempt() == attempt) {
      for (StepsRecorded.Step step : event.steps()) {
        steps.put(step.name(), step);
        Map<String, StepsRecorded.Item> known =
            items.computeIfAbsent(step.name(), _ -> new LinkedHashMap<>());
        for (StepsRecorded.Item item : step.changed()) {
          known.put(item.name(), item);
          ItemName name = new ItemName(step.name(), item.name());
          if (item.state().equals("reused")) {
            reused.put(name, item.task());
          } else {
            reused.remove(name);
          }
        }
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

  /** The range of versions that a step has asked for; any if the run has not recorded that. */
  public String versions(String step) {
    return ranges.getOrDefault(step, "*");
  }

  /** The task whose result any attempt of this request has reused for an item. */
  public Optional<TaskId> reused(String ofRequest, String step, String item) {
    return Optional.ofNullable(reused.get(new ItemName(step, item)))
        .filter(_ -> request.equals(ofRequest))
        .map(TaskId::new);
  }

  /** The items of a step that have started, in that order. */
  public Collection<StepsRecorded.Item> items(String step) {
    return Collections.unmodifiableCollection(items.getOrDefault(step, Map.of()).values());
  }
}
