package io.mycelium.pipelines;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * A pattern for the names of files. A wildcard matches no dot at the beginning of a name.
 *
 * @param base the folders before the first wildcard, each with its slash
 * @param ofFolders whether it ends with a slash
 */
record Glob(String text, Pattern pattern, String base, boolean ofFolders) {
  /** Matches all files, also hidden ones. */
  static final Glob ALL = new Glob("", Pattern.compile(".*", Pattern.DOTALL), "", false);

  private static final String VISIBLE = "(?!\\.)";
  private static final int MAX_STARS = 8;

  /** A list of names in braces, in a part without wildcards. A list of extensions is none. */
  private static final Pattern NAMES =
      Pattern.compile("((?:.*/)?[^/*?.{]*)\\{([^/*?\\[\\]{}]+)}([^/*?{}]*(?:/.*)?)");

  /** A list in braces after the last wildcard. */
  private static final Pattern ENDINGS =
      Pattern.compile(".*[*?].*\\{([^*?\\[\\]{}]+)}([^*?\\[\\]{}]*)");

  /** The folders up to the last one with a star. */
  private static final Pattern FOLDERS = Pattern.compile(".*\\*[^/]*/");

  /** Knows {@code *}, {@code **}, {@code ?}, {@code [a-z]} and <code>{a,b}</code>. */
  static Glob of(String text) {
    boolean ofFolders = text.endsWith("/");
    String path = ofFolders ? text.substring(0, text.length() - 1) : text;
    if (path.chars().filter(c -> c == '*').count() > MAX_STARS) {
      throw new IllegalArgumentException("it has more than %d stars".formatted(MAX_STARS));
    }
    List<String> parts = List.of(path.split("/", -1));
    StringBuilder regex = new StringBuilder();
    for (int i = 0; i < parts.size(); i++) {
      String part = parts.get(i);
      boolean isLast = i == parts.size() - 1;
      if (part.matches("\\.{0,2}")) {
        throw new IllegalArgumentException("it has an empty part, '.' or '..'");
      }
      regex.append(
          part.equals("**")
              ? "(?:" + VISIBLE + "[^/]+/)*" + (isLast ? VISIBLE + "[^/]+" : "")
              : (part.startsWith(".") ? "" : VISIBLE) + part(part) + (isLast ? "" : "/"));
    }
    String literal = path.split("[*?\\[{]", 2)[0];
    try {
      return new Glob(
          text,
          Pattern.compile(regex.toString(), Pattern.DOTALL),
          literal.substring(0, literal.lastIndexOf('/') + 1),
          ofFolders);
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(
          "a bracket or brace is not closed, or a range is reversed", e);
    }
  }

  private static String part(String part) {
    StringBuilder regex = new StringBuilder();
    boolean inSet = false;
    int braces = 0;
    int before = 0;
    for (int c : part.codePoints().toArray()) {
      String literal = "\\x{%x}".formatted(c);
      if (inSet) {
        inSet = c != ']';
        regex.append(
            c == ']' || c == '-'
                ? Character.toString(c)
                : c == '!' && before == '[' ? "^/" : literal);
      } else {
        inSet = c == '[';
        regex.append(
            switch (c) {
              case '*' -> before == '*' ? "(?:/" + VISIBLE + "[^/]*)*" : "[^/]*";
              case '?' -> "[^/]";
              case '[' -> "[";
              case '{' -> "(?:";
              case '}' -> ")";
              case ',' -> braces > 0 ? "|" : literal;
              default -> literal;
            });
        braces += c == '{' ? 1 : c == '}' ? -1 : 0;
      }
      before = c;
    }
    return regex.toString();
  }

  /** The pattern for the last name of a file; empty if the glob takes whole folders. */
  String lastPart() {
    return text.substring(text.lastIndexOf('/') + 1);
  }

  /**
   * The folders that should each have a match, such as <code>*&#47;</code> of <code>*&#47;n</code>.
   */
  Optional<Glob> folders() {
    Matcher folders = FOLDERS.matcher(text);
    return folders.lookingAt() && !folders.group().contains("**")
        ? ifValid(folders.group())
        : Optional.empty();
  }

  /** A glob for each name that this one lists, as in <code>{a,b}.csv</code>. */
  List<Glob> alternatives() {
    Matcher list = NAMES.matcher(text);
    return list.matches()
        ? Stream.of(list.group(2).split(",", -1))
            .flatMap(name -> ifValid(list.group(1) + name + list.group(3)).stream())
            .toList()
        : List.of();
  }

  /** The endings that the glob lists, longest first: <code>*{1,2}.fq</code> has 1.fq and 2.fq. */
  List<String> endings() {
    Matcher list = ENDINGS.matcher(text);
    return list.matches()
        ? Stream.of(list.group(1).split(",", -1))
            .map(name -> name + list.group(2))
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList()
        : List.of();
  }

  private static Optional<Glob> ifValid(String text) {
    try {
      return Optional.of(of(text));
    } catch (IllegalArgumentException _) {
      // A piece of a valid glob may have an open bracket or an empty part.
      return Optional.empty();
    }
  }

  /**
   * The file if it matches, or else the first of its folders that does.
   *
   * @param within the shortest folder that counts; empty for any
   */
  Optional<String> match(String file, String within) {
    if (!ofFolders) {
      return Optional.of(file).filter(pattern.asMatchPredicate());
    }
    // The name of an item may have slashes itself.
    if (text.equals("*/") && !within.isEmpty()) {
      return Optional.of(within);
    }
    for (int end = file.indexOf('/', within.length()); end > 0; end = file.indexOf('/', end + 1)) {
      if (pattern.matcher(file).region(0, end).matches()) {
        return Optional.of(file.substring(0, end));
      }
    }
    return Optional.empty();
  }
}
