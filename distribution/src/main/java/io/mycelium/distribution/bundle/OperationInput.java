package io.mycelium.distribution.bundle;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One field of an operation's JSON input, written {@code name:type} or, if optional, {@code
 * name?:type}.
 *
 * @param type {@code text}, {@code number}, {@code boolean} or {@code json}
 */
public record OperationInput(String name, String type, boolean optional) {
  private static final Pattern SHAPE =
      Pattern.compile("([A-Za-z_][\\w.-]*)(\\?)?:(text|number|boolean|json)");

  /** The same inputs, of which none is required. */
  public static String allOptional(String text) {
    return text.replaceAll("\\??:", "?:");
  }

  /** Reads inputs that are separated by spaces; an empty text is an operation without inputs. */
  public static List<OperationInput> parse(String text) {
    Map<String, OperationInput> inputs = new LinkedHashMap<>();
    for (String word : text.isBlank() ? new String[0] : text.strip().split(" +", -1)) {
      Matcher parts = SHAPE.matcher(word);
      if (!parts.matches() || inputs.containsKey(parts.group(1))) {
        throw Extras.malformed(
            ("input '%s' is repeated, or not like 'name:text' or 'limit?:number'; the types are"
                    + " text, number, boolean and json")
                .formatted(Names.shorten(word)));
      }
      inputs.put(
          parts.group(1),
          new OperationInput(parts.group(1), parts.group(3), parts.group(2) != null));
    }
    return List.copyOf(inputs.values());
  }
}
