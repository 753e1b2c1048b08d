package io.mycelium.distribution.ignore;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line in the syntax of {@code .gitignore}.
 *
 * @param regex matches a path from the folder of the line's file, or just a name if not anchored
 * @param negated whether the line includes again what an earlier one has excluded
 * @param namesFiles whether its last part is more than stars
 */
public record IgnorePattern(
    Pattern regex, boolean anchored, boolean foldersOnly, boolean negated, boolean namesFiles) {
  private static final Pattern NAMED_CLASS = Pattern.compile("\\[:([^\\]]*):]");
  private static final Map<String, String> CLASSES =
      Map.ofEntries(
          Map.entry("alnum", "Alnum"),
          Map.entry("alpha", "Alpha"),
          Map.entry("blank", "Blank"),
          Map.entry("cntrl", "Cntrl"),
          Map.entry("digit", "Digit"),
          Map.entry("graph", "Graph"),
          Map.entry("lower", "Lower"),
          Map.entry("print", "Print"),
          Map.entry("punct", "Punct"),
          Map.entry("space", "Space"),
          Map.entry("upper", "Upper"),
          Map.entry("xdigit", "XDigit"));

  /** Empty for a comment, a blank line, and a malformed pattern, which matches nothing in git. */
  static Optional<IgnorePattern> parse(String line) {
    String trimmed = withoutTrailingSpaces(line);
    boolean negated = trimmed.startsWith("!");
    boolean foldersOnly = trimmed.endsWith("/");
    String glob = trimmed.substring(negated ? 1 : 0, trimmed.length() - (foldersOnly ? 1 : 0));
    if (line.startsWith("#") || glob.isEmpty()) {
      return Optional.empty();
    }
    return regex(glob.startsWith("/") ? glob.substring(1) : glob)
        .map(
            regex ->
                new IgnorePattern(
                    Pattern.compile(regex, Pattern.DOTALL),
                    glob.contains("/"),
                    foldersOnly,
                    negated,
                    !glob.matches("(.*/)?\\*+")));
  }

  /** The pattern that matches only this path. */
  static String quote(String path) {
    return path.replaceAll("[*?\\[\\\\]| \\z", "\\\\$0");
  }

  /** Whether a glob of the shell matches a file's name. A malformed one matches none. */
  public static boolean matchesName(String glob, String name) {
    return regex(glob)
        .filter(regex -> Pattern.compile(regex, Pattern.DOTALL).matcher(name).matches())
        .isPresent();
  }

  boolean matches(String path, boolean isFolder) {
    return (isFolder || !foldersOnly)
        && regex.matcher(anchored ? path : path.substring(path.lastIndexOf('/') + 1)).matches();
  }

  private static String withoutTrailingSpaces(String line) {
    int end = 0;
    int at = 0;
    while (at < line.length()) {
      char next = line.charAt(at);
      at = Math.min(at + (next == '\\' ? 2 : 1), line.length());
      end = next == ' ' ? end : at;
    }
    return line.substring(0, end);
  }

  /**
   * Each star begins an atomic group that lasts until the next, and so does each {@code **} around
   * those. The first match of a group is as good as any, and trying all takes exponential time.
   */
  private static Optional<String> regex(String glob) {
    StringBuilder regex = new StringBuilder("(?>(?>");
    int at = 0;
    while (at >= 0 && at < glob.length()) {
      at =
          switch (glob.charAt(at)) {
            case '*' -> stars(glob, at, regex);
            case '[' -> bracket(glob, at + 1, regex);
            case '?' -> {
              regex.append("[^/]");
              yield at + 1;
            }
            default -> literal(glob, at, regex);
          };
    }
    return at < 0 ? Optional.empty() : Optional.of(regex + "\\z))");
  }

  /** This and the next two translate one element, and return its end, or -1 if it is malformed. */
  private static int stars(String glob, int start, StringBuilder regex) {
    int end = start;
    while (glob.startsWith("*", end)) {
      end++;
    }
    boolean deep = end - start > 1 && (start == 0 || glob.charAt(start - 1) == '/');
    if (deep && glob.startsWith("/", end)) {
      regex.append("))(?>(?:.*?/)??(?>");
      return end + 1;
    }
    regex.append(deep && end == glob.length() ? ")(?>.*" : ")(?>[^/]*?");
    return end;
  }

  private static int literal(String glob, int start, StringBuilder regex) {
    int at = glob.startsWith("\\", start) ? start + 1 : start;
    if (at == glob.length()) {
      return -1;
    }
    regex.append("\\x{").append(Integer.toHexString(glob.codePointAt(at))).append('}');
    return glob.offsetByCodePoints(at, 1);
  }

  private static int bracket(String glob, int start, StringBuilder regex) {
    boolean negated = glob.startsWith("!", start) || glob.startsWith("^", start);
    int first = negated ? start + 1 : start;
    regex.append(negated ? "(?!/)[^" : "(?!/)[");
    int at = first;
    while (at >= 0 && at < glob.length() && (at == first || glob.charAt(at) != ']')) {
      Matcher named = NAMED_CLASS.matcher(glob).region(at, glob.length());
      if (named.lookingAt()) {
        regex.append("\\p{").append(CLASSES.get(named.group(1))).append('}');
        at = CLASSES.containsKey(named.group(1)) ? named.end() : -1;
      } else {
        at = range(glob, literal(glob, at, regex), regex);
      }
    }
    regex.append(']');
    return at < 0 || at == glob.length() ? -1 : at + 1;
  }

  /** Translates the end of a range, if one follows a character. A reversed range adds nothing. */
  private static int range(String glob, int dash, StringBuilder regex) {
    if (!glob.startsWith("-", dash) || glob.startsWith("]", dash + 1)) {
      return dash;
    }
    StringBuilder highest = new StringBuilder();
    int end = literal(glob, dash + 1, highest);
    if (end >= 0 && glob.codePointBefore(end) >= glob.codePointBefore(dash)) {
      regex.append('-').append(highest);
    }
    return end;
  }
}
