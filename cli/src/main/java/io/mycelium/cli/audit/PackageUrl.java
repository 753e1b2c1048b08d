package io.mycelium.cli.audit;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.aether.util.version.GenericVersionScheme;
import org.eclipse.aether.version.InvalidVersionSpecificationException;
import org.eclipse.aether.version.VersionScheme;

/**
 * A package URL, reduced to what names a library.
 *
 * @param library the type, namespace and name, decoded and in lower case
 * @param version empty if it has none
 */
record PackageUrl(String library, String version) {
  private static final Pattern FORM =
      Pattern.compile("(?i)pkg:/*([a-z][a-z0-9.+-]*/[^?#]*?[^/?#])(?:@([^?#]*))?(?:[?#].*)?");

  /** Empty if the text is no package URL. An npm scope may keep its {@code @}. */
  static Optional<PackageUrl> parse(String text) {
    Matcher parts = FORM.matcher(text.strip());
    return parts.matches()
        ? Optional.of(
            of(decoded(parts.group(1)), decoded(Objects.requireNonNullElse(parts.group(2), ""))))
        : Optional.empty();
  }

  static PackageUrl of(String library, String version) {
    String lower = library.toLowerCase(Locale.ROOT);
    return new PackageUrl(
        lower.startsWith("pypi/") ? lower.replaceAll("[-_.]+", "-") : lower, version);
  }

  private static String decoded(String text) {
    return URLDecoder.decode(
        text.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25"), StandardCharsets.UTF_8);
  }

  /** Orders its version against another, as its ecosystem does for all usual forms. */
  int compareVersion(String other) {
    try {
      VersionScheme scheme = new GenericVersionScheme();
      return scheme
          .parseVersion(comparable(version))
          .compareTo(scheme.parseVersion(comparable(other)));
    } catch (InvalidVersionSpecificationException e) {
      throw new IllegalArgumentException("'%s' is no version".formatted(other), e);
    }
  }

  /** Maven's order puts an unknown suffix after the release; most ecosystems put it before. */
  private String comparable(String text) {
    String plain = text.replaceFirst("^[vV](?=\\d)", "");
    return switch (library.substring(0, library.indexOf('/'))) {
      case "npm", "cargo", "golang", "nuget", "hex", "pub" ->
          plain.replaceFirst("\\+.*", "").replaceFirst("-", "-alpha-");
      case "pypi" -> plain.replaceFirst("\\.?dev", "-alpha-alpha");
      default -> plain;
    };
  }
}
