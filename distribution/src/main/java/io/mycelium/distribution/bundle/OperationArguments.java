package io.mycelium.distribution.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Makes an operation's JSON input from {@code key=value} arguments. */
public final class OperationArguments {
  private static final Pattern FIELD = Pattern.compile("([^=:]+)(:?)=(.*)", Pattern.DOTALL);

  private OperationArguments() {}

  /** A field that the operation does not declare. */
  public static final class UnknownInputException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** The name of the field. */
    public final String key;

    UnknownInputException(String key, String usage) {
      super("there is no input '%s'%s".formatted(key, usage));
      this.key = key;
    }
  }

  /** The input, checked and typed by the declared inputs if there are any. */
  public static byte[] input(Optional<String> declared, List<String> fields) {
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
