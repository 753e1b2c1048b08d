package io.mycelium.node.api.http;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.bundle.FieldVariables;
import io.mycelium.distribution.bundle.OperationArguments;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.ViewsApi.Arguments;
import io.mycelium.fleet.routes.ViewsApi.Input;
import io.mycelium.node.api.FleetQueries;
import java.util.List;
import java.util.Optional;

/** Reads arguments for the dashboard by the same rules as {@code run}. */
final class InputRoute {
  private InputRoute() {}

  static Input make(FleetQueries queries, ComponentId name, Arguments body) {
    Resource component =
        queries
            .describe(ResourceKind.COMPONENTS, name.value())
            .orElseThrow(
                () ->
                    new ApiException(
                        ApiError.NOT_FOUND, "there is no component '%s'".formatted(name)));
    Optional<String> declared =
        Optional.ofNullable(
            Json.MAPPER
                .valueToTree(component.facts())
                .path("operations")
                .path(body.operation())
                .path("inputs")
                .textValue());
    List<String> warnings =
        declared.isPresent()
            ? List.of()
            : body.arguments().stream()
                .map(OperationArguments::warning)
                .flatMap(Optional::stream)
                // No shell reads these arguments.
                .map(warning -> warning.replaceFirst(":='(\".*\")'", ":=$1"))
                .toList();
    byte[] input = OperationArguments.input(declared, body.arguments());
    List<String> conflicts = FieldVariables.ofInput(input).conflicts();
    if (!conflicts.isEmpty()) {
      throw new ApiException(
          ApiError.INVALID,
          conflicts.getFirst()
              + ", or write the input as JSON if the operation does not read that variable");
    }
    return new Input(input, warnings);
  }
}
