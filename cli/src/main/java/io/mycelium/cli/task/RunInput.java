package io.mycelium.cli.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.api.json.Json;
import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.bundle.OperationInput;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.ResourcesApi;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes an operation's JSON input from {@code key=value} arguments. */
final class RunInput {
  private static final Pattern FIELD = Pattern.compile("([^=:]+)(:?)=(.*)", Pattern.DOTALL);

  private RunInput() {}

  /** A field that the operation does not declare. */
  static final class UnknownInputException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    final String key;

    UnknownInputException(String key, String usage) {
      super("there is no input '%s'%s".formatted(key, usage));
      this.key = key;
    }
  }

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
                    : of(Optional.empty(), fields));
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
    return of(Optional.ofNullable(operations.path(operation).path("inputs").textValue()), fields);
  }

  /** The input, checked and typed by the declared inputs if there are any. */
  static byte[] of(Optional<String> declared, List<String> fields) {
    List<OperationInput> inputs = declared.map(OperationInput::parse).orElse(List.of());
    String usage =
        "; the operation takes " + (inputs.isEmpty() ? "no inputs" : declared.orElseThrow());
    Map<String, @Nullable Object> values = new LinkedHashMap<>();
    for (String field : fields) {
      Matcher parts = FIELD.matcher(field);
      if (!parts.matches() || values.containsKey(parts.group(1))) {
        throw new IllegalArgumentException(
            "'%s' is not like key=value, or repeats its key".formatted(field));
      }
      String key = parts.group(1);
      Optional<String> type =
          inputs.stream()
              .filter(each -> each.name().equals(key))
              .findAny()
              .map(OperationInput::type);
      if (declared.isPresent() && type.isEmpty()) {
        throw new UnknownInputException(key, usage);
      }
      String as = parts.group(2).isEmpty() ? type.orElse("") : "json";
      values.put(key, as.isEmpty() ? guessed(parts.group(3)) : typed(key, parts.group(3), as));
    }
    for (OperationInput input : inputs) {
      if (!input.optional() && !values.containsKey(input.name())) {
        throw new IllegalArgumentException(
            "input '%s' is missing%s".formatted(input.name(), usage));
      }
    }
    return Json.bytes(values);
  }

  private static @Nullable Object typed(String key, String text, String type) {
    if (type.equals("text")) {
      return text;
    }
    List<@Nullable Object> parsed =
        parse(type.equals("boolean") ? text.toLowerCase(Locale.ROOT) : text);
    boolean fits =
        parsed.size() == 1
            && (!type.equals("number") || parsed.getFirst() instanceof Number)
            && (!type.equals("boolean") || parsed.getFirst() instanceof Boolean);
    if (!fits) {
      throw new IllegalArgumentException(
          "input '%s' is '%s', which is not of the type %s".formatted(key, text, type));
    }
    return parsed.getFirst();
  }

  /**
   * A number or boolean only if it would be written the same again, so that 007 and 1.10 stay text.
   */
  private static Object guessed(String text) {
    for (Object value : parse(text)) {
      if ((value instanceof Number || value instanceof Boolean) && value.toString().equals(text)) {
        return value;
      }
    }
    return text;
  }

  /** The JSON value, or nothing if the text is none. */
  private static List<@Nullable Object> parse(String text) {
    try {
      return new ArrayList<>(Json.object(("{\"v\":" + text + "}").getBytes(UTF_8)).values());
    } catch (IllegalArgumentException notJson) {
      return List.of();
    }
  }
}
