package io.mycelium.actors.capability;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The result of probing one ability of a node.
 *
 * @param remedy why the node lacks it and what to do; empty if the node has it
 */
public record Capability(String name, String remedy) {
  /** The most capabilities in one list of names. */
  public static final int MAX_NAMES = 32;

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,63}");

  static final String PLATFORM = "platform.";

  /** The capability by which a node reports its platform. */
  public static Capability ofPlatform(String platform) {
    return new Capability(PLATFORM + platform, "");
  }

  /** Whether the node has it. */
  public boolean isPresent() {
    return remedy.isEmpty();
  }

  /** The names in lower case, sorted and each once; refuses a malformed name and too many. */
  public static List<String> names(Collection<String> typed) {
    List<String> names = typed.stream().map(Capability::name).distinct().sorted().toList();
    if (names.size() > MAX_NAMES) {
      throw new IllegalArgumentException(
          "%d capabilities are named, the limit is %d".formatted(names.size(), MAX_NAMES));
    }
    return names;
  }

  private static String name(String typed) {
    String name = typed.strip().toLowerCase(Locale.ROOT);
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "capability '%s' is not 1 to 64 letters, digits, '.', '_' and '-', like qemu"
              .formatted(typed));
    }
    return name;
  }
}
