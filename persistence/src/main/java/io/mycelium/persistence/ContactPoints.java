package io.mycelium.persistence;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the servers in the address of a journal. */
public final class ContactPoints {
  private static final int MAX_PORT = 65_535;
  private static final Pattern CONTACT_POINT =
      Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+\\])(?::(\\d{1,5}))?");

  private ContactPoints() {}

  /** Turns {@code HOST} or {@code HOST:PORT} into the latter, and refuses other texts. */
  public static String withPort(String contactPoint, int defaultPort) {
    Matcher parts = CONTACT_POINT.matcher(contactPoint.strip());
    int port =
        !parts.matches()
            ? 0
            : parts.group(2) == null ? defaultPort : Integer.parseInt(parts.group(2));
    if (port < 1 || port > MAX_PORT) {
      throw new IllegalArgumentException(
          "'%s' is not a contact point; write HOST or HOST:PORT, with a port from 1 to %d"
              .formatted(contactPoint, MAX_PORT));
    }
    return parts.group(1) + ":" + port;
  }
}
