package io.mycelium.distribution.extension;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A resident that the fleet adds before the first task that needs it.
 *
 * @param on {@code all} or {@code sclerotia}
 * @param options the options of its tasks, such as {@code requires}
 * @param neededBy the operations that need it; empty for all others
 * @param awaited whether a submission waits for the resident to start
 */
public record Resident(
    String name,
    String operation,
    String on,
    Map<String, String> options,
    List<String> neededBy,
    boolean awaited) {
  private static final Pattern ON = Pattern.compile("all|sclerotia");

  /** Whether a task of this operation needs the resident. */
  public boolean isNeededBy(String other) {
    return neededBy.isEmpty() ? !other.equals(operation) : neededBy.contains(other);
  }

  static Resident read(JsonFields in) {
    return new Resident(
        in.matching("name", Extension.NAME, "agent"),
        in.text("run"),
        in.matching("on", ON, "all or sclerotia"),
        in.has("options") ? in.texts("options") : Map.of(),
        in.list("for"),
        in.flag("awaited"));
  }
}
