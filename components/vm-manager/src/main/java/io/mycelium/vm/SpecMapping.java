package io.mycelium.vm;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One mapping of a specification. Keys match whatever their case, hyphens and underscores. */
final class SpecMapping {
  private static final Pattern SIZE = Pattern.compile("(?i)(\\d{1,7}) *([MG])(?:i?B|i)?");

  private final String path;
  private final Map<String, Object> values = new HashMap<>();

  /** Refuses a value that is not a mapping, and keys other than the known ones. */
  SpecMapping(String path, @Nullable Object value, String... known) {
    this.path = path;
    String place = path.isEmpty() ? "the specification" : path;
    if (!(value instanceof Map<?, ?> map)) {
      throw new MachineException(
          "%s must be a mapping with the keys %s".formatted(place, List.of(known)));
    }
    List<String> keys = List.of(known).stream().map(SpecMapping::normal).toList();
    map.forEach(
        (key, each) -> {
          String name = normal(String.valueOf(key));
          if (!keys.contains(name)) {
            throw new MachineException(
                "%s has the unknown key '%s'; the keys are %s"
                    .formatted(place, key, List.of(known)));
          }
          if (each != null && values.put(name, each) != null) {
            throw new MachineException("%s has the key '%s' twice".formatted(place, key));
          }
        });
  }

  private static String normal(String key) {
    return key.replaceAll("[-_]", "").toLowerCase(Locale.ROOT);
  }

  boolean has(String key) {
    return values.containsKey(normal(key));
  }

  /** The failure for a value that is not what it must be. */
  MachineException wrong(String key, String expected) {
    Object value = values.get(normal(key));
    return new MachineException(
        "%s is %s; it must be %s"
            .formatted(name(key), value == null ? "missing" : "'" + value + "'", expected));
  }

  private String name(String key) {
    return path.isEmpty() ? key : path + "." + key;
  }

  /** The text, or an empty one. */
  String text(String key) {
    Object value = values.getOrDefault(normal(key), "");
    if (value instanceof Map || value instanceof List || value.toString().contains("\0")) {
      throw new MachineException("%s must be text without NUL characters".formatted(name(key)));
    }
    return value.toString();
  }

  String matching(String key, Pattern pattern, String expected) {
    if (!pattern.matcher(text(key)).matches()) {
      throw wrong(key, expected);
    }
    return text(key);
  }

  /** One of the choices; the first is the default. */
  String choice(String key, String... choices) {
    String value = has(key) ? text(key).toLowerCase(Locale.ROOT) : choices[0];
    if (!List.of(choices).contains(value)) {
      throw wrong(key, "one of " + String.join(", ", choices));
    }
    return value;
  }

  boolean flag(String key, boolean orElse) {
    return has(key)
        ? List.of("true", "yes").contains(choice(key, "true", "false", "yes", "no"))
        : orElse;
  }

  /** A whole number; it is required if the default is out of range. */
  int number(String key, int orElse, int min, int max) {
    String text = has(key) ? text(key) : Integer.toString(orElse);
    int value = text.matches("\\d{1,9}") ? Integer.parseInt(text) : -1;
    if (value < min || value > max) {
      throw wrong(key, "a whole number from %d to %d".formatted(min, max));
    }
    return value;
  }

  /** A size with a unit, in MiB. */
  long mebibytes(String key, long min) {
    Matcher size = SIZE.matcher(text(key));
    long value =
        size.matches()
            ? Long.parseLong(size.group(1)) << (size.group(2).equalsIgnoreCase("g") ? 10 : 0)
            : -1;
    if (value < min) {
      throw wrong(key, "a size such as '512 MiB' or '2 GiB', at least %d MiB".formatted(min));
    }
    return value;
  }

  Optional<SpecMapping> mapping(String key, String... known) {
    return Optional.ofNullable(values.get(normal(key)))
        .map(value -> new SpecMapping(name(key), value, known));
  }

  List<SpecMapping> list(String key, int max, String... known) {
    if (!(values.getOrDefault(normal(key), List.of()) instanceof List<?> items)
        || items.size() > max) {
      throw new MachineException(
          "%s must be a list of at most %d entries".formatted(name(key), max));
    }
    List<SpecMapping> entries = new ArrayList<>();
    for (Object item : items) {
      entries.add(new SpecMapping("%s[%d]".formatted(name(key), entries.size()), item, known));
    }
    return entries;
  }
}
