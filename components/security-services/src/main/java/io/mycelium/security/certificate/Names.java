package io.mycelium.security.certificate;

import java.util.Locale;
import java.util.regex.Pattern;

/** Names of workloads and domains, and the patterns by which names are granted. */
final class Names {

  /** A name must fit into a certificate's common name. */
  private static final int MAX_LENGTH = 64;

  private static final String LABEL = "[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?";
  private static final Pattern NAME = Pattern.compile(LABEL + "(?:\\." + LABEL + ")*");

  private Names() {}

  /** The name in lower case; refuses one that is no DNS name. */
  static String checked(String what, String typed) {
    String name = typed.toLowerCase(Locale.ROOT);
    if (name.length() > MAX_LENGTH || !NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "%s '%.80s' is not 1 to %d letters, digits, hyphens and dots, like web.shop"
              .formatted(what, typed, MAX_LENGTH));
    }
    return name;
  }

  /** A name, {@code *.SUFFIX}, or {@code *}. */
  static String pattern(String typed) {
    if (typed.equals("*")) {
      return typed;
    }
    return typed.startsWith("*.")
        ? "*." + checked("suffix", typed.substring(2))
        : checked("name", typed);
  }

  static boolean matches(String pattern, String name) {
    return pattern.startsWith("*") ? name.endsWith(pattern.substring(1)) : name.equals(pattern);
  }
}
