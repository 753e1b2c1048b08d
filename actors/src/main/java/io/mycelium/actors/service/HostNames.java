package io.mycelium.actors.service;

import java.net.IDN;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Checks host names, and brings them into the form in which clients send them.
 *
 * <p>INVARIANT: a result has only a-z, 0-9, hyphens and dots, so a proxy's rule needs no escapes.
 */
final class HostNames {
  static final int MAX_NAMES = 32;
  private static final int MAX_LENGTH = 253;
  private static final Pattern LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

  /** The JDK converts these by IDNA 2003, and so to another name than browsers do. */
  private static final Pattern AMBIGUOUS = Pattern.compile("[\\u00df\\u03c2\\u200c\\u200d]");

  private HostNames() {}

  /** The names in order, each once. */
  static List<String> checked(List<String> names) {
    List<String> all = names.stream().map(HostNames::checked).distinct().sorted().toList();
    if (all.size() > MAX_NAMES) {
      throw new IllegalArgumentException(
          "the service has %d host names; give at most %d".formatted(all.size(), MAX_NAMES));
    }
    return all;
  }

  private static String checked(String given) {
    String name = ascii(given.strip()).toLowerCase(Locale.ROOT).replaceFirst("\\.\\z", "");
    if (name.length() > MAX_LENGTH) {
      throw refusal(
          given, "has %d characters; give at most %d".formatted(name.length(), MAX_LENGTH));
    }
    if (name.contains("*")) {
      throw refusal(given, "has a wildcard; list each name");
    }
    List<String> labels = List.of(name.split("\\.", -1));
    if (!labels.stream().allMatch(LABEL.asMatchPredicate())) {
      throw refusal(
          given,
          "needs 1 to 63 letters, digits or inner hyphens between its dots; give a name like shop.example.org, without a scheme, port or path");
    }
    if (labels.getLast().matches("[0-9]+")) {
      throw refusal(given, "ends with a number; give a name like shop.example.org, not an address");
    }
    return name;
  }

  private static String ascii(String name) {
    if (name.chars().allMatch(each -> each < 0x80)) {
      return name;
    }
    String problem = "has no unambiguous ASCII form; give the form with xn-- that its DNS zone has";
    if (AMBIGUOUS.matcher(name).find()) {
      throw refusal(name, problem);
    }
    try {
      return IDN.toASCII(name);
    } catch (IllegalArgumentException _) {
      throw refusal(name, problem);
    }
  }

  private static IllegalArgumentException refusal(String name, String problem) {
    return new IllegalArgumentException("host name '%.300s' %s".formatted(name, problem));
  }
}
