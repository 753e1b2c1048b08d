package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.bundle.OperationArguments;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.ResourcesApi;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads the {@code key=value} arguments of an operation that the fleet describes. */
final class RunInput {
  private RunInput() {}

  /** Asks the fleet for a component's operations, and returns the reader of one's arguments. */
  static Function<List<String>, byte[]> reader(
      ApiClient client, String component, String versions, String operation) {
    ComponentId id = Refusals.ofIllegal(() -> new ComponentId(component));
    // A record would read inputs that are not declared as an empty declaration, which allows none.
    JsonNode operations =
        client.json(ResourcesApi.one(ResourceKind.COMPONENTS, id)).at("/facts/operations");
    // The operations are those of the latest release, and say nothing about another.
    return fields ->
        Refusals.ofIllegal(
            () ->
                versions.equals("*")
                    ? of(operations, operation, fields)
                    : OperationArguments.input(Optional.empty(), fields));
  }

  /**
   * The input for one of the operations that {@code describe component} lists. A component that
   * lists none takes any.
   */
  static byte[] of(JsonNode operations, String operation, List<String> fields) {
    if (!operations.isEmpty() && !operations.has(operation)) {
      throw new IllegalArgumentException(
          "there is no operation '%s'; the component has: %s"
              .formatted(
                  operation,
                  operations
                      .propertyStream()
                      .map(Map.Entry::getKey)
                      .collect(Collectors.joining(", "))));
    }
    return OperationArguments.input(
        Optional.ofNullable(operations.path(operation).path("inputs").textValue()), fields);
  }
}
