package io.mycelium.distribution.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes an operation's JSON input from {@code key=value} arguments. */
public final class OperationArguments {
  private static final Pattern FIELD = Pattern.compile("([^=:]+)(:?)=(.*)", Pattern.DOTALL);
  private static final Pattern KEYWORD = Pattern.compile("(?i)true|false|null");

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
    Map<String, String> values = new LinkedHashMap<>();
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
    return values.entrySet().stream()
        .map(field -> WrittenJson.quoted(field.getKey()) + ":" + field.getValue())
        .collect(Collectors.joining(",", "{", "}"))
        .getBytes(UTF_8);
  }

  /**
   * The arguments for texts such as the cells of a sheet. Each stays a string, unless its type is
   * declared; an empty one of another declared type is left out.
   */
  public static List<String> ofTexts(Optional<String> declared, Map<String, String> texts) {
    Set<String> typed =
        declared.map(OperationInput::parse).orElse(List.of()).stream()
            .filter(input -> !input.type().equals("text"))
            .map(OperationInput::name)
            .collect(Collectors.toSet());
    return texts.entrySet().stream()
        .filter(is -> !(typed.contains(is.getKey()) && is.getValue().isEmpty()))
        .map(
            is ->
                typed.contains(is.getKey())
                    ? is.getKey() + "=" + is.getValue()
                    : is.getKey() + ":=" + WrittenJson.quoted(is.getValue()))
        .toList();
  }

  /**
   * A warning if an argument without a declared type stays a string, but looks like another value.
   */
  public static Optional<String> warning(String field) {
    Matcher parts = FIELD.matcher(field);
    if (!parts.matches() || !parts.group(2).isEmpty() || isEvident(parts.group(3))) {
      return Optional.empty();
    }
    String key = parts.group(1);
    String text = parts.group(3);
    Optional<String> typed =
        KEYWORD.matcher(text).matches()
            ? Optional.of(text.toLowerCase(Locale.ROOT) + " for that JSON value")
            : WrittenJson.number(text.strip()).map(number -> number + " for a number");
    return typed.map(
        json ->
            "%s stays a string; write %s:=%s, or %s:='%s' for a string"
                .formatted(field, key, json, key, WrittenJson.quoted(text)));
  }

  private static String typed(String key, String text, String type) {
    Optional<String> json =
        switch (type) {
          case "text" -> Optional.of(WrittenJson.quoted(text));
          case "number" ->
              WrittenJson.compact(text).filter(value -> parse(value) instanceof Number);
          case "boolean" ->
              WrittenJson.compact(text.toLowerCase(Locale.ROOT))
                  .filter(value -> parse(value) instanceof Boolean);
          default -> WrittenJson.compact(text);
        };
    return json.orElseThrow(
        () ->
            new IllegalArgumentException(
                "input '%s' is '%s', which is not of the type %s".formatted(key, text, type)));
  }

  private static String guessed(String text) {
    return isEvident(text) ? text : WrittenJson.quoted(text);
  }

  /**
   * A number or boolean only if it would be written the same again, so that 007 and 1.10 stay text.
   */
  private static boolean isEvident(String text) {
    Object value = parse(text);
    return (value instanceof Number || value instanceof Boolean)
        && String.valueOf(value).equals(text);
  }

  /** The JSON value, or null if the text is none. */
  private static @Nullable Object parse(String text) {
    try {
      return WrittenJson.parse(text);
    } catch (IllegalArgumentException notJson) {
      return null;
    }
  }
}
