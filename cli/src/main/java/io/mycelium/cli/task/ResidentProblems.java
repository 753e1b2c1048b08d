package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.output.Display;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ResidentStatusFacts;
import io.mycelium.fleet.routes.ResourcesApi;
import java.util.stream.Collectors;

/** Explains a failed task by its component's residents, whose state the component can't see. */
public final class ResidentProblems {
  private ResidentProblems() {}

  /** The tasks of the component's residents that do not run, as lines to append to a failure. */
  public static String of(String component, ApiClient client) {
    try {
      return of(component, Answers.items(client.json(ResourcesApi.all(ResourceKind.RESIDENTS))));
    } catch (RefusedException _) {
      // The task's own failure is reported without them.
      return "";
    }
  }

  static String of(String component, JsonNode residents) {
    return Answers.each(residents, ResidentStatusFacts.Summary.class)
        .filter(each -> each.component().equals(component))
        .flatMap(each -> each.tasks().stream())
        .filter(task -> !task.state().equals("running"))
        .map(
            task ->
                "%nthe member on node %s is %s: %s"
                    .formatted(task.node(), task.state(), Display.withoutFrames(task.reason())))
        .collect(Collectors.joining());
  }
}
