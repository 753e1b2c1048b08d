package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.Display;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import java.util.stream.Collectors;

/** Explains a failed task by its component's residents, whose state the component can't see. */
public final class ResidentProblems {
  private ResidentProblems() {}

  /** The tasks of the component's residents that do not run, as lines to append to a failure. */
  public static String of(String component, ApiClient client) {
    try {
      return of(component, client.get(Names.path(ResourceKind.RESIDENTS)).path("items"));
    } catch (RefusedException _) {
      // The task's own failure is reported without them.
      return "";
    }
  }

  static String of(String component, JsonNode residents) {
    return residents
        .valueStream()
        .filter(each -> Names.fact(each, "component").equals(component))
        .flatMap(each -> each.path("facts").path("tasks").valueStream())
        .filter(task -> !task.path("state").asText().equals("running"))
        .map(
            task ->
                "%nthe member on node %s is %s: %s"
                    .formatted(
                        task.path("node").asText(),
                        task.path("state").asText(),
                        Display.withoutFrames(task.path("reason").asText())))
        .collect(Collectors.joining());
  }
}
