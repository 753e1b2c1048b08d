package io.mycelium.node.api.http;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the header of W3C Trace Context, which says to ignore an invalid one. */
final class Traceparent {
  static final String HEADER = "traceparent";

  private static final Pattern FORMAT =
      Pattern.compile(
          "(?!ff)([0-9a-f]{2})"
              + "(-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2})"
              + "(-.*)?");

  private Traceparent() {}

  /** The one valid value in the format of version 00, or empty text. */
  static String of(List<String> headers) {
    Matcher parts = FORMAT.matcher(headers.size() == 1 ? headers.getFirst().strip() : "");
    // Only later versions may have more fields.
    return parts.matches() && (parts.group(3) == null || !parts.group(1).equals("00"))
        ? "00" + parts.group(2)
        : "";
  }
}
