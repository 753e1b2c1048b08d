package io.mycelium.kit;

import io.mycelium.api.Version;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Maps the version of a Maven project to a semantic version. */
final class MavenVersion {
  /** Up to three numbers, further zeros, and a qualifier. */
  private static final Pattern SHAPE =
      Pattern.compile(
          "[vV]?(\\d+)(?:\\.(\\d+))?+(?:\\.(\\d+))?+(?:\\.0+(?!\\d))*+"
              + "(?:(?:[-_]|\\.?(?=[A-Za-z]))([0-9A-Za-z._-]+))?");

  /** Qualifiers that Maven treats as equal to no qualifier. */
  private static final Pattern RELEASE = Pattern.compile("(?i)final|ga|release");

  private MavenVersion() {}

  /**
   * A semantic version stays as it is. Otherwise missing numbers become 0, and the qualifier
   * becomes the pre-release part.
   *
   * @throws IllegalArgumentException if no semantic version corresponds to the text
   */
  static Version parse(String text) {
    try {
      return Version.parse(text);
    } catch (IllegalArgumentException notSemantic) {
      try {
        return Version.parse(mapped(text.strip()));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            ("version '%s' can't be mapped to major.minor.patch[-pre.release] of at most %d"
                    + " characters: set <version> in the plugin's configuration, or pass -D%s=1.2.3")
                .formatted(text, Version.MAX_LENGTH, BundleMojo.VERSION_PROPERTY),
            e);
      }
    }
  }

  private static String mapped(String text) {
    Matcher parts = SHAPE.matcher(text);
    if (!parts.matches()) {
      return text;
    }
    String numbers =
        parts.replaceFirst("$1.0$2.0$3"); // An absent number is empty, so that its 0 remains.
    String qualifier = parts.replaceFirst("$4");
    return withoutLeadingZeros(numbers)
        + (qualifier.isEmpty() || RELEASE.matcher(qualifier).matches()
            ? ""
            : "-" + withoutLeadingZeros(qualifier.replace('_', '-')));
  }

  private static String withoutLeadingZeros(String dotted) {
    return Arrays.stream(dotted.split("\\.", -1))
        .map(part -> part.replaceFirst("^0+(?=\\d+$)", ""))
        .collect(Collectors.joining("."));
  }
}
