package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A component with the versions that the application accepts. */
record Request(ComponentId component, VersionRange range) {
  private static final Pattern SHORT = Pattern.compile("\\^\\d+(\\.\\d+)?");

  /** Also reads {@code ^1} and {@code ^1.2}. */
  static Request parse(String component, String range) {
    Matcher brief = SHORT.matcher(range);
    String whole = !brief.matches() ? range : range + (brief.group(1) == null ? ".0.0" : ".0");
    // With zeros appended, these two would allow nothing but 0.0.0.
    String meant =
        switch (range) {
          case "^0" -> "[0.0.0,1.0.0)";
          case "^0.0" -> "[0.0.0,0.1.0)";
          default -> whole;
        };
    return new Request(new ComponentId(component), VersionRange.parse(meant));
  }

  @Override
  public String toString() {
    return component + " " + range;
  }
}
