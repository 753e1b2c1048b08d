package io.mycelium.cli.audit;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A package URL, reduced to the parts that identify a library.
 *
 * @param library the type, namespace and name, decoded and normalised
 * @param version empty if it has none
 */
record PackageUrl(String library, String version) {
  /** The type of a library whose ecosystem is not known. */
  static final String GENERIC = "generic";

  private static final Pattern FORM =
      Pattern.compile(
          "(?i)pkg:/*([a-z][a-z0-9.+-]*/[^?#]*?[^/?#])(?:@([^?#]*))?(?:\\?([^#]*))?(?:#(.*))?");

  /** Names that lack the namespace of their type, or repeat the name there, as scanners guess. */
  private static final Pattern INCOMPLETE =
      Pattern.compile("(?:maven|deb|rpm|apk|composer)/([^/]+)(?:/\\1)?");

  /** An npm scope may keep its {@code @}. */
  private static Optional<Matcher> parts(String text) {
    return Optional.of(FORM.matcher(text.strip())).filter(Matcher::matches);
  }

  /** Empty if the text is no package URL. */
  static Optional<PackageUrl> parse(String text) {
    return parts(text).map(PackageUrl::of);
  }

  /** The library, then the other names that advisories have for it; none for no package URL. */
  static List<PackageUrl> namesOf(String text) {
    return parts(text).map(PackageUrl::names).orElse(List.of());
  }

  private static List<PackageUrl> names(Matcher parts) {
    PackageUrl own = of(parts);
    List<PackageUrl> names = new ArrayList<>(List.of(own));
    // Distributions name the source package: NAME, NAME@VERSION, or the file of a source RPM.
    qualifier(parts, "upstream")
        .map(source -> source.replaceFirst("-[^-]+-[^-]+\\.src\\.rpm$", "").split("@", 2))
        .map(
            source ->
                of(
                    own.library.substring(0, own.library.lastIndexOf('/') + 1) + source[0],
                    source.length > 1 ? source[1] : own.version))
        .ifPresent(names::add);
    // Some scanners put the end of a Go module's path into the subpath.
    if (own.type().equals("golang") && parts.group(4) != null) {
      names.add(of(own.library + "/" + decoded(parts.group(4)), own.version));
    }
    return names;
  }

  private static PackageUrl of(Matcher parts) {
    String version = decoded(Objects.requireNonNullElse(parts.group(2), ""));
    return of(
        decoded(parts.group(1)),
        qualifier(parts, "epoch")
            .filter(_ -> !version.isEmpty() && !version.contains(":"))
            .map(epoch -> epoch + ":" + version)
            .orElse(version));
  }

  static PackageUrl of(String library, String version) {
    String lower = library.toLowerCase(Locale.ROOT);
    return new PackageUrl(
        lower.matches("(pypi|cargo)/.*")
            ? lower.replaceAll("[-_.]+", "-")
            : lower.equals("golang/std") ? "golang/stdlib" : lower,
        version);
  }

  private static Optional<String> qualifier(Matcher parts, String key) {
    return Stream.of(Objects.requireNonNullElse(parts.group(3), "").split("&"))
        .filter(pair -> pair.startsWith(key + "="))
        .map(pair -> decoded(pair.substring(key.length() + 1)))
        .findFirst();
  }

  private static String decoded(String text) {
    return URLDecoder.decode(
        text.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25"), StandardCharsets.UTF_8);
  }

  String type() {
    return library.substring(0, library.indexOf('/'));
  }

  /** The last part of the name, spelled alike for all types. */
  String shortName() {
    return library.substring(library.lastIndexOf('/') + 1).replace('_', '-').replace('.', '-');
  }

  /** Whether both name the same library. */
  Verdict isSameLibrary(PackageUrl other) {
    if (library.equals(other.library)) {
      return Verdict.AFFECTED;
    }
    return shortName().equals(other.shortName()) && (mayBe(other) || other.mayBe(this))
        ? Verdict.SIMILAR_NAME
        : Verdict.CLEAR;
  }

  /** Whether the library's full type and name may begin with a prefix. */
  boolean mayBeginWith(String prefix) {
    return library.startsWith(prefix.toLowerCase(Locale.ROOT))
        || type().equals(GENERIC)
        || (prefix.startsWith(type() + "/") && INCOMPLETE.matcher(library).matches());
  }

  private boolean mayBe(PackageUrl other) {
    return type().equals(GENERIC)
        || (type().equals(other.type()) && INCOMPLETE.matcher(library).matches());
  }
}
