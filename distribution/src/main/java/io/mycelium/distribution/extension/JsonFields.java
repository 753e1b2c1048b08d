package io.mycelium.distribution.extension;

import io.mycelium.api.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The fields of a JSON object, each of which is taken once. Errors name the field. */
public final class JsonFields {
  private static final int MAX_SHOWN_LENGTH = 80;

  private final Map<String, @Nullable Object> left = new LinkedHashMap<>();

  /** The fields of an object as {@link Json} reads it. */
  public JsonFields(Map<?, ?> object) {
    object.forEach((name, value) -> left.put(String.valueOf(name), value));
  }

  /** Whether the field is there and has not been taken. */
  public boolean has(String name) {
    return left.containsKey(name);
  }

  /** A required text. */
  public String text(String name) {
    return take(name, String.class, "a string");
  }

  /** A text, or the given one if the field is absent. */
  public String text(String name, String absent) {
    return has(name) ? text(name) : absent;
  }

  /** A boolean; false if absent. */
  public boolean flag(String name) {
    return has(name) && take(name, Boolean.class, "true or false");
  }

  /** A required whole number. */
  public long number(String name) {
    return take(name, Long.class, "a whole number");
  }

  /** A list of texts; empty if absent. */
  public List<String> list(String name) {
    List<?> list = has(name) ? take(name, List.class, "a list") : List.of();
    return list.stream().map(each -> as(name, each, String.class, "a list of strings")).toList();
  }

  /** A required object. */
  public Map<?, ?> object(String name) {
    return take(name, Map.class, "an object");
  }

  /** A required object whose values are texts. */
  public Map<String, String> texts(String name) {
    Map<String, String> texts = new LinkedHashMap<>();
    object(name)
        .forEach(
            (key, each) ->
                texts.put(
                    String.valueOf(key), as(name + "." + key, each, String.class, "a string")));
    return texts;
  }

  /** A required list of objects, none of which may have a field that the reader leaves. */
  public <T> List<T> objects(String name, Function<JsonFields, T> reader) {
    List<T> read = new ArrayList<>();
    for (Object each : take(name, List.class, "a list")) {
      JsonFields fields = new JsonFields(as(name, each, Map.class, "a list of objects"));
      try {
        read.add(fields.whole(reader));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "%s[%d]: %s".formatted(name, read.size(), e.getMessage()), e);
      }
    }
    return List.copyOf(read);
  }

  /** The same, or none if the field is absent. */
  <T> List<T> objectsIfAny(String name, Function<JsonFields, T> reader) {
    return has(name) ? objects(name, reader) : List.of();
  }

  /** The constant whose name, in lower case and with hyphens, is the field's text. */
  <E extends Enum<E>> E choice(String name, E absent) {
    String text = text(name, spelled(absent));
    List<E> all = List.of(absent.getDeclaringClass().getEnumConstants());
    return all.stream()
        .filter(each -> spelled(each).equals(text))
        .findFirst()
        .orElseThrow(
            () -> refused(name, "one of " + all.stream().map(JsonFields::spelled).toList(), text));
  }

  /** A required text that matches a pattern. */
  String matching(String name, Pattern shape, String example) {
    String text = text(name);
    if (!shape.matcher(text).matches()) {
      throw refused(name, "like " + example, text);
    }
    return text;
  }

  /** Applies a reader, and refuses the fields that it leaves. */
  public <T> T whole(Function<JsonFields, T> reader) {
    T read = reader.apply(this);
    if (!left.isEmpty()) {
      throw new IllegalArgumentException("unknown fields " + new TreeSet<>(left.keySet()));
    }
    return read;
  }

  /** The spelling of a constant in JSON. */
  public static String spelled(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private <T> T take(String name, Class<T> type, String wanted) {
    return as(name, left.remove(name), type, wanted);
  }

  private static <T> T as(String name, @Nullable Object value, Class<T> type, String wanted) {
    if (value == null || !type.isInstance(value)) {
      throw refused(name, wanted, value);
    }
    return type.cast(value);
  }

  private static IllegalArgumentException refused(
      String name, String wanted, @Nullable Object value) {
    String shown = String.valueOf(value).replaceAll("\\p{C}", "?");
    return new IllegalArgumentException(
        "field '%s' must be %s, it is %s"
            .formatted(
                name,
                wanted,
                shown.length() > MAX_SHOWN_LENGTH
                    ? shown.substring(0, MAX_SHOWN_LENGTH) + "..."
                    : shown));
  }
}
