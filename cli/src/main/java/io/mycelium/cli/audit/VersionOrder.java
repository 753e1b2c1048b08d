package io.mycelium.cli.audit;

import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.aether.util.version.GenericVersionScheme;
import org.eclipse.aether.version.InvalidVersionSpecificationException;
import org.eclipse.aether.version.Version;

/**
 * The orders of versions. Most turn a version into a key: a text that sorts as the version does. In
 * keys, {@code !} sorts before every number and letter, and {@code ~} after them.
 */
enum VersionOrder {
  /** The order of Maven's resolver. */
  MAVEN,
  /** Semantic Versioning 2.0, with any count of numbers, and Go's names of its releases. */
  SEMVER,
  /** PEP 440. A local version counts as its public one, as it does in requirements. */
  PYTHON,
  /** The order of dpkg. */
  DEBIAN,
  /** For other ecosystems: the leading numbers decide, if they differ. */
  NUMBERS,
  /** For Perl, where 1.10 may be before 1.9. */
  NONE;

  /** Longer texts are no versions, and could overflow the stack of a pattern. */
  private static final int MAX_LENGTH = 256;

  private static final String DOTTED = "(\\d+(?:\\.\\d+)*)";
  private static final Pattern SEMANTIC =
      Pattern.compile("(?:[vV]|go)?" + DOTTED + "(?:-([\\w.-]+))?(?:\\+.*)?");
  private static final Pattern PEP_440 =
      Pattern.compile(
          "v?(?:(\\d+)!)?"
              + DOTTED
              + "(?:[-_.]?(?<kind>alpha|a|beta|b|preview|pre|c|rc)[-_.]?(?<pre>\\d*))?"
              + "(?:(?:-(?=\\d)|[-_.]?(?:post|rev|r)[-_.]?)(?<post>\\d*))?"
              + "(?:[-_.]?dev[-_.]?(?<dev>\\d*))?(?:\\+.+)?");
  private static final Pattern DPKG =
      Pattern.compile("(?:(\\d+):)?(\\d[\\w.+~:-]*?)(?:-([\\w.+~]+))?");
  private static final Pattern TEXT_AND_NUMBER = Pattern.compile("(\\D*)(\\d*)");

  /** Refuses an epoch, and a commit's hash, which has no dot. */
  private static final Pattern LEADING =
      Pattern.compile("[vV]?(\\d++(?:\\.\\d++)++|\\d++$)([^:!]*)");

  /** The order of a type of package URL. */
  static VersionOrder of(String type) {
    return switch (type) {
      case "maven" -> MAVEN;
      case "npm", "cargo", "golang", "hex", "swift" -> SEMVER;
      case "pypi" -> PYTHON;
      case "deb" -> DEBIAN;
      case "cpan" -> NONE;
      default -> NUMBERS;
    };
  }

  /** Whether a relation such as {@code <=} holds between two versions. */
  Verdict holds(String left, String relation, String right) {
    return compare(left, right)
        .map(order -> Verdict.of(relation.contains(order < 0 ? "<" : order > 0 ? ">" : "=")))
        .orElse(left.isEmpty() ? Verdict.NO_VERSION : Verdict.UNORDERED);
  }

  private Optional<Integer> compare(String left, String right) {
    if (left.isEmpty() || Math.max(left.length(), right.length()) > MAX_LENGTH) {
      return Optional.empty();
    }
    if (left.equals(right)) {
      return Optional.of(0);
    }
    return switch (this) {
      case MAVEN ->
          isDisputed(left, right) || isDisputed(right, left)
              ? NUMBERS.compare(left, right)
              : byKey(VersionOrder::maven, left, right);
      case SEMVER -> byKey(VersionOrder::semantic, left, right);
      case PYTHON -> byKey(VersionOrder::python, left, right);
      case DEBIAN -> byKey(VersionOrder::debian, left, right);
      case NONE -> Optional.empty();
      case NUMBERS ->
          match(LEADING, left)
              .flatMap(one -> match(LEADING, right).flatMap(other -> byNumbers(one, other)));
    };
  }

  private static <K extends Comparable<K>> Optional<Integer> byKey(
      Function<String, Optional<K>> key, String left, String right) {
    return key.apply(left).flatMap(one -> key.apply(right).map(one::compareTo));
  }

  private static Optional<Matcher> match(Pattern pattern, String text) {
    return Optional.of(pattern.matcher(text)).filter(Matcher::matches);
  }

  /** Maven's resolver takes 1.0-1 for 1.0.1, and the rest of Maven does not. */
  private static boolean isDisputed(String one, String other) {
    return one.matches("[\\d.]+-\\d.*") && dots(one) != dots(other);
  }

  private static long dots(String version) {
    return version.replaceFirst("\\.?[^\\d.].*", "").chars().filter(c -> c == '.').count();
  }

  private static Optional<Version> maven(String text) {
    try {
      return text.matches("[vV]?\\d.*")
          ? Optional.of(new GenericVersionScheme().parseVersion(text.replaceFirst("^[vV]", "")))
          : Optional.empty();
    } catch (InvalidVersionSpecificationException e) {
      return Optional.empty();
    }
  }

  private static Optional<String> semantic(String text) {
    return match(SEMANTIC, text.replaceFirst("^(go[\\d.]+)(beta|rc)", "$1-$2."))
        .map(
            parts ->
                release(parts.group(1)) + (parts.group(2) == null ? "~" : labels(parts.group(2))));
  }

  private static String labels(String dotted) {
    return Stream.of(dotted.split("\\.", -1))
        .map(label -> label.matches("\\d+") ? "1" + number(label) : "2" + label + "!")
        .collect(Collectors.joining());
  }

  private static Optional<String> python(String text) {
    return match(PEP_440, text.toLowerCase(Locale.ROOT))
        .map(
            parts -> {
              String post = parts.group("post");
              String dev = parts.group("dev");
              String stage =
                  switch (parts.group("kind")) {
                    case null -> post == null && dev != null ? "!" : "~";
                    case "a", "alpha" -> "a" + number(parts.group("pre"));
                    case "b", "beta" -> "b" + number(parts.group("pre"));
                    default -> "c" + number(parts.group("pre"));
                  };
              return number(orZero(parts, 1))
                  + release(parts.group(2))
                  + stage
                  + (post == null ? "!" : number(post))
                  + (dev == null ? "~" : number(dev));
            });
  }

  private static Optional<String> debian(String text) {
    return match(DPKG, text)
        .map(
            parts ->
                number(orZero(parts, 1)) + dpkgPart(parts.group(2)) + dpkgPart(orZero(parts, 3)));
  }

  /** A tilde sorts before the end of a text, then come letters, then all other characters. */
  private static String dpkgPart(String part) {
    StringBuilder key = new StringBuilder();
    for (Matcher pair = TEXT_AND_NUMBER.matcher(part); pair.find(); ) {
      pair.group(1)
          .chars()
          .map(c -> c == '~' ? ' ' : Character.isLetter(c) ? c : c + 256)
          .forEach(key::appendCodePoint);
      key.append('!').append(number(pair.group(2)));
    }
    return key.toString();
  }

  private static Optional<Integer> byNumbers(Matcher left, Matcher right) {
    String[] one = numbers(left.group(1)).toArray(String[]::new);
    String[] other = numbers(right.group(1)).toArray(String[]::new);
    int common = Math.min(one.length, other.length);
    int order =
        left.group(2).isEmpty() && right.group(2).isEmpty()
            ? release(left.group(1)).compareTo(release(right.group(1)))
            : Arrays.compare(one, 0, common, other, 0, common);
    return order == 0 ? Optional.empty() : Optional.of(order);
  }

  private static String orZero(Matcher parts, int group) {
    return Objects.requireNonNullElse(parts.group(group), "0");
  }

  /** Trailing zeros do not count. */
  private static String release(String dotted) {
    return numbers(dotted.replaceFirst("(\\.0+)+$", "")).collect(Collectors.joining("", "", "!"));
  }

  private static Stream<String> numbers(String dotted) {
    return Stream.of(dotted.split("\\.")).map(VersionOrder::number);
  }

  /** The count of digits comes first, so that numbers of any size sort as texts. */
  private static String number(String digits) {
    String significant = digits.replaceFirst("^0+", "");
    return String.format(Locale.ROOT, "%03d%s", significant.length(), significant);
  }
}
