package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.mycelium.api.ComponentId;
import io.mycelium.cli.base.Warnings;
import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.bundle.OperationArguments;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.ResourcesApi;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Reads the {@code key=value} arguments of an operation that the fleet describes.
 *
 * @param encoder makes the input of all arguments
 * @param declared the operation's inputs with their types, if it declares them
 */
record RunInput(Function<List<String>, byte[]> encoder, Optional<String> declared) {
  boolean guessesTypes() {
    return declared.isEmpty();
  }

  /** Asks the fleet for a component's operations, and returns the reader of one's arguments. */
  static RunInput reader(ApiClient client, String component, String versions, String operation) {
    ComponentId id = Refusals.ofIllegal(() -> new ComponentId(component));
    // A record would read inputs that are not declared as an empty declaration, which allows none.
    JsonNode operations =
        client.json(ResourcesApi.one(ResourceKind.COMPONENTS, id)).at("/facts/operations");
    // The operations are those of the latest release, and say nothing about another.
    JsonNode known = versions.equals("*") ? operations : MissingNode.getInstance();
    return new RunInput(
        fields -> Refusals.ofIllegal(() -> of(known, operation, fields)),
        Optional.ofNullable(known.path(operation).path("inputs").textValue()));
  }

  /** The same reader, with an input that does not depend on the order of the arguments. */
  RunInput sorted() {
    return new RunInput(fields -> encoder.apply(fields.stream().sorted().toList()), declared);
  }

  /** Makes the input, and prints the warnings about it. */
  byte[] read(List<String> fields, PrintWriter err) {
    byte[] input = encoder.apply(fields);
    Warnings.print(warnings(fields), err);
    return input;
  }

  /** The warnings about these arguments. */
  List<String> warnings(List<String> fields) {
    return guessesTypes()
        ? fields.stream().map(OperationArguments::warning).flatMap(Optional::stream).toList()
        : List.of();
  }

  /** The same reader, which checks each input unless the operation declares its fields. */
  RunInput checkedBy(UnaryOperator<byte[]> check) {
    return guessesTypes() ? new RunInput(encoder.andThen(check), declared) : this;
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
