package io.mycelium.node.security;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The settings of a node that are not defaults, in the form that the event log may hold. */
public final class RecordedSettings {
  private static final Pattern SECRET =
      Pattern.compile(
          "(?i)password|secret|token|credential|login|header|api-?key|^configuration\\.|^environment\\.");
  private static final int MAX_VALUE_LENGTH = 200;
  private static final int MAX_CHARACTERS = 3_000;

  private RecordedSettings() {}

  /**
   * The values by key, in parts that fit into an event each. A secret shows only that it is set.
   */
  public static List<Map<String, String>> of(Config settings) {
    List<Map<String, String>> parts = new ArrayList<>(List.of(new TreeMap<>()));
    int characters = 0;
    for (var each :
        settings.getConfig("mycelium").entrySet().stream()
            .sorted(Map.Entry.comparingByKey())
            .toList()) {
      String key = each.getKey();
      if (!"reference.conf".equals(each.getValue().origin().resource())) {
        String value = shown(key, each.getValue());
        characters += key.length() + value.length();
        if (characters > MAX_CHARACTERS) {
          parts.add(new TreeMap<>());
          characters = key.length() + value.length();
        }
        parts.getLast().put(key, value);
      }
    }
    return parts;
  }

  private static String shown(String key, ConfigValue value) {
    String text = String.valueOf(value.unwrapped());
    // A list of objects may hold a login, and a URL may have one before its host or in its query.
    boolean secret =
        SECRET.matcher(key).find() || text.contains("{") || text.matches("(?s).*://.*[@?].*");
    return secret ? "(set)" : text.substring(0, Math.min(text.length(), MAX_VALUE_LENGTH));
  }
}
