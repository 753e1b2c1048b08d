package io.mycelium.distribution.source.access;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One challenge of a {@code WWW-Authenticate} header (RFC 9110, 11.6.1).
 *
 * @param scheme in lower case
 * @param parameters by their names in lower case
 */
public record Challenge(String scheme, Map<String, String> parameters) {
  private static final int MAX_HEADER_CHARS = 8 << 10;

  /** A word with an optional value. Servers send URLs without quotes, though RFC 9110 has none. */
  private static final Pattern ITEM =
      Pattern.compile(
          "([^\\s,=\"]++)(?:\\s*+=\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|([^\\s,]*+)))?");

  /** The challenges of all header lines, in their order. */
  public static List<Challenge> parse(List<String> headers) {
    String all = String.join(",", headers);
    List<Challenge> challenges = new ArrayList<>();
    Matcher item = ITEM.matcher(all).region(0, Math.min(all.length(), MAX_HEADER_CHARS));
    for (int end = 0; item.find(); end = item.end()) {
      String name = item.group(1).toLowerCase(Locale.ROOT);
      String value =
          item.group(2) == null ? item.group(3) : item.group(2).replaceAll("\\\\(.)", "$1");
      // A word without a comma before it is the token68 of the scheme before.
      boolean first = end == 0 || all.substring(end, item.start()).contains(",");
      if (value == null && first) {
        challenges.add(new Challenge(name, new HashMap<>()));
      } else if (value != null && !challenges.isEmpty()) {
        challenges.getLast().parameters().putIfAbsent(name, value);
      }
    }
    return challenges;
  }

  /** The value of a parameter, or an empty text. */
  public String parameter(String name) {
    return parameters.getOrDefault(name, "");
  }

  /** Whether it names a token service, as registries do. Other realms are only labels. */
  public boolean namesTokenService() {
    return scheme.equals("bearer") && parameter("realm").matches("(?i)(https?://|/).*");
  }
}
