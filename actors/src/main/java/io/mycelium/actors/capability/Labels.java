package io.mycelium.actors.capability;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The labels of a node, each written as {@code KEY=VALUE}. */
public final class Labels {
  /** The most labels of a node, and of a task's option {@code where}. */
  public static final int MAX_LABELS = 32;

  private static final String WORD = "[A-Za-z0-9][A-Za-z0-9._/-]{0,63}";
  private static final Pattern LABEL = Pattern.compile(WORD + "=" + WORD);

  private Labels() {}

  /** The labels sorted and each once; refuses malformed ones, too many, and a repeated key. */
  public static List<String> checked(Collection<String> typed) {
    Map<String, String> byKey = new TreeMap<>();
    for (String label : typed) {
      if (!LABEL.matcher(label).matches()) {
        throw new IllegalArgumentException(
            "label '%s' is not KEY=VALUE, like disk=ssd; each side starts with a letter or digit, and has up to 64 letters, digits, '.', '_', '/' and '-'"
                .formatted(label));
      }
      String other = byKey.put(label.substring(0, label.indexOf('=')), label);
      if (other != null && !other.equals(label)) {
        throw new IllegalArgumentException(
            "no node can have both %s and %s; give one value for each key".formatted(other, label));
      }
    }
    if (byKey.size() > MAX_LABELS) {
      throw new IllegalArgumentException(
          "%d labels are given, the limit is %d".formatted(byKey.size(), MAX_LABELS));
    }
    return List.copyOf(byKey.values());
  }
}
