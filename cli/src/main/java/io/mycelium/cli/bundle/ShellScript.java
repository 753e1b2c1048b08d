package io.mycelium.cli.bundle;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a POSIX shell script far enough to find its pipes and commands. It reports no syntax
 * errors, and does not look into the strings of {@code eval} and {@code trap}.
 */
final class ShellScript {
  private static final int MAX_DEPTH = 200;
  private static final String END = "";
  private static final String WORD_ENDS = " \t\n;&|()<>";
  private static final Pattern BLANKS = Pattern.compile("(?:[ \t]|\\\\\n)*+(?:#[^\n]*+)?");
  private static final Pattern OPERATOR =
      Pattern.compile("\\|[|&]|&&|&>>?|;[;&]|<<[-<]?|>[|&>]|<[&>]|[\n;&|()<>]");
  private static final Pattern NO_PROGRAM = Pattern.compile("(?s)\\w+=.*|exec|fi|done|\\}");
  private static final Pattern QUOTED = Pattern.compile("'[^']*+'|\"[^\"]*+\"");
  private static final Pattern ESCAPED_STRING = Pattern.compile("(?s)\\$'(?:[^'\\\\]|\\\\.)*+'?");
  private static final Set<String> LIST_ENDS = Set.of(END, ")", ";;", ";&");
  private static final Set<String> SEPARATORS = Set.of("\n", ";", "&", "&&", "||", "|", "(");
  private static final Set<String> BEFORE_TESTED =
      Set.of("if", "elif", "while", "until", "!", "&&", "||", "|");
  private static final Set<String> BEFORE_COMMAND =
      Set.of("if", "then", "elif", "else", "while", "until", "do", "{", "!");

  /**
   * The pipes and the simple commands of a script.
   *
   * @param pipeLines the line of each pipe, counted from 1
   * @param unwatched the commands beside the script that have no {@code ||}, and for which it uses
   *     neither {@code $!} nor {@code wait} with an argument
   */
  record Findings(List<Integer> pipeLines, List<Command> commands, List<Background> unwatched) {
    /** The argument of each {@code .} or {@code source} command. */
    List<String> included() {
      return commands.stream()
          .map(Command::words)
          .filter(words -> words.size() > 1 && words.getFirst().matches("\\.|source"))
          .map(words -> words.get(1))
          .toList();
    }
  }

  /**
   * A simple command.
   *
   * @param words without their quotes, and without the assignments before them
   * @param needsErrexit whether a shell without that option ignores its failure, unless it is last
   */
  record Command(int line, List<String> words, boolean needsErrexit) {}

  /**
   * A command that runs beside the script.
   *
   * @param operator {@code &}, or {@code <} or {@code >} for a process substitution
   */
  record Background(int line, String operator) {}

  private record HereDocument(String delimiter, boolean stripsTabs, boolean expands) {}

  private final String text;
  private final Findings found;
  private final Deque<HereDocument> pending = new ArrayDeque<>();
  private int at;
  private int line;
  private int depth;
  private int substitutions;

  /** The number of {@code ||} so far. */
  private int alternatives;

  private ShellScript(String text, int line, int depth, Findings found) {
    this.text = text;
    this.line = line;
    this.depth = depth;
    this.substitutions = depth;
    this.found = found;
  }

  /** Reads a script; throws {@link IllegalArgumentException} if it nests too deeply. */
  static Findings read(String text) {
    Findings found = new Findings(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    new ShellScript(text, 1, 0, found).all();
    return found;
  }

  private void all() {
    while (at < text.length()) {
      var _ = commands();
    }
  }

  /** Reads a list of commands, and returns the token that ends it. */
  private String commands() {
    descend();
    boolean isFirst = true;
    List<String> words = new ArrayList<>();
    String before = "";
    String previous = "";
    int earlierAlternatives = alternatives;
    String token = next();
    while (!LIST_ENDS.contains(token) && !(isFirst && token.equals("esac"))) {
      if (token.equals("||")) {
        alternatives++;
      } else if (token.equals("&") && alternatives == earlierAlternatives) {
        found.unwatched().add(new Background(line, token));
      } else if (token.equals("&") || token.equals(";") || (token.equals("\n") && !isFirst)) {
        earlierAlternatives = alternatives;
      } else if (words.equals(List.of("wait")) && token.matches("(?s)[-%$\"`].*")) {
        found.unwatched().removeIf(each -> each.operator().equals("&"));
      }
      if (token.equals("|")) {
        found.pipeLines().add(line);
        before = token;
        words = new ArrayList<>();
      } else if (token.equals("(")) {
        parenthesized(previous);
      } else if (isFirst && token.equals("case")) {
        branches();
      } else if (SEPARATORS.contains(token) || (isFirst && BEFORE_COMMAND.contains(token))) {
        before = token.equals("\n") && words.isEmpty() ? before : token;
        words = new ArrayList<>();
      } else if (!words.isEmpty() || !NO_PROGRAM.matcher(token).matches()) {
        if (words.isEmpty()) {
          found
              .commands()
              .add(new Command(line, words, substitutions == 0 && !BEFORE_TESTED.contains(before)));
        }
        words.add(unquoted(token));
        if (isFirst && token.equals("[[")) {
          condition();
        }
      }
      previous = token;
      isFirst = SEPARATORS.contains(token) || (isFirst && BEFORE_COMMAND.contains(token));
      token = next();
    }
    depth--;
    return token;
  }

  /** Reads the rest of a process substitution, an array, an arithmetic command, or a subshell. */
  private void parenthesized(String previous) {
    if (previous.matches("[<>]")) {
      processSubstitution(previous);
    } else if (previous.endsWith("=")) {
      String token = next();
      while (!LIST_ENDS.contains(token)) {
        token = next();
      }
    } else if (isArithmetic()) {
      parentheses();
      advance(1);
    } else {
      var _ = commands();
    }
  }

  private void processSubstitution(String operator) {
    Background start = new Background(line, operator);
    int earlierAlternatives = alternatives;
    int earlierCommands = found.commands().size();
    var _ = commands();
    boolean onlyPrints =
        found.commands().subList(earlierCommands, found.commands().size()).stream()
            .allMatch(command -> command.words().getFirst().matches("echo|printf"));
    if (alternatives == earlierAlternatives && !onlyPrints) {
      found.unwatched().add(start);
    }
  }

  /** Whether a second parenthesis opens here, and closes together with the first. */
  private boolean isArithmetic() {
    if (!text.startsWith("(", at)) {
      return false;
    }
    int end = at + 1;
    for (int open = 1; open > 0 && end < text.length(); end++) {
      open += text.charAt(end) == '(' ? 1 : text.charAt(end) == ')' ? -1 : 0;
    }
    return text.startsWith(")", end);
  }

  /** Reads the rest of {@code [[ ... ]]}, in which a bar is part of a pattern. */
  private void condition() {
    for (String word = word(); !word.equals("]]") && at < text.length(); word = word()) {
      advance(1);
    }
  }

  /** Reads the rest of a {@code case}, in whose patterns a bar separates alternatives. */
  private void branches() {
    var _ = next();
    var _ = nextOnAnyLine();
    String token = nextOnAnyLine();
    while (!token.equals("esac") && !token.equals(END)) {
      while (!LIST_ENDS.contains(token)) {
        token = next();
      }
      token = commands();
      if (token.startsWith(";")) {
        token = nextOnAnyLine();
      }
    }
  }

  private String nextOnAnyLine() {
    String token = next();
    while (token.equals("\n")) {
      token = next();
    }
    return token;
  }

  /** The next operator, or the next word with its quotes. */
  private String next() {
    var _ = take(BLANKS);
    String operator = take(OPERATOR);
    if (operator.isEmpty()) {
      return word();
    }
    if (operator.equals("<<") || operator.equals("<<-")) {
      var _ = take(BLANKS);
      String word = word();
      String delimiter = unquoted(word);
      pending.add(new HereDocument(delimiter, operator.endsWith("-"), delimiter.equals(word)));
    }
    while (operator.equals("\n") && !pending.isEmpty()) {
      body(pending.remove());
    }
    return operator.equals("|&") ? "|" : operator;
  }

  private String word() {
    int start = at;
    until(WORD_ENDS, false);
    return text.substring(start, at);
  }

  private void body(HereDocument document) {
    int firstLine = line;
    StringBuilder body = new StringBuilder();
    while (at < text.length()) {
      String row = through('\n');
      if ((document.stripsTabs() ? row.replaceFirst("^\t+", "") : row)
          .equals(document.delimiter())) {
        break;
      }
      body.append(row).append('\n');
    }
    if (document.expands()) {
      new ShellScript(body.toString(), firstLine, depth, found).until("", true);
    }
  }

  /** Moves to the first of these characters that is outside of quotes and expansions. */
  private void until(String ends, boolean isQuoted) {
    descend();
    int start = at;
    while (at < text.length() && ends.indexOf(text.charAt(at)) < 0) {
      if ((text.startsWith("$!", at) || text.startsWith("${!}", at))
          && !found.unwatched().isEmpty()) {
        found.unwatched().removeLast();
      }
      if (text.startsWith("$((", at)) {
        advance(1);
        parentheses();
      } else if (text.startsWith("$(", at)) {
        advance(2);
        substitutions++;
        var _ = commands();
        substitutions--;
      } else if (text.startsWith("${", at)) {
        enclosed("}", isQuoted);
      } else if (text.startsWith("`", at)) {
        backquotes();
      } else if (text.startsWith("\"", at) && !ends.isEmpty()) {
        enclosed("\"", true);
      } else if (text.startsWith("$'", at) && !isQuoted) {
        var _ = take(ESCAPED_STRING);
      } else if (text.startsWith("(", at + 1)
          && ends.equals(WORD_ENDS)
          && isGlob(text.charAt(at), at > start)) {
        advance(1);
        parentheses();
      } else if (text.startsWith("'", at) && !isQuoted) {
        advance(1);
        var _ = through('\'');
      } else {
        advance(text.startsWith("\\", at) ? 2 : 1);
      }
    }
    depth--;
  }

  /** Whether a character before a parenthesis begins a pattern such as {@code @(a|b)}. */
  private static boolean isGlob(char sign, boolean isInsideWord) {
    return "?*+@".indexOf(sign) >= 0 || (sign == '!' && isInsideWord);
  }

  private void enclosed(String end, boolean isQuoted) {
    advance(1);
    until(end, isQuoted);
    advance(1);
  }

  /** Reads an arithmetic expression or a list of patterns, in which a bar is no pipe. */
  private void parentheses() {
    int open = 0;
    do {
      open += text.startsWith("(", at) ? 1 : -1;
      advance(1);
      if (open > 0) {
        until("()", true);
      }
    } while (open > 0);
  }

  private void backquotes() {
    int end = at + 1;
    while (end < text.length() && text.charAt(end) != '`') {
      end += text.charAt(end) == '\\' ? 2 : 1;
    }
    String inner = text.substring(at + 1, Math.min(end, text.length()));
    new ShellScript(inner.replaceAll("\\\\([$`\\\\])", "$1"), line, depth, found).all();
    advance(end + 1 - at);
  }

  /** Moves past a character, and returns the text before it. */
  private String through(char end) {
    int index = text.indexOf(end, at);
    String passed = text.substring(at, index < 0 ? text.length() : index);
    advance(passed.length() + 1);
    return passed;
  }

  private String take(Pattern pattern) {
    Matcher matcher = pattern.matcher(text).region(at, text.length());
    String taken = matcher.lookingAt() ? matcher.group() : "";
    advance(taken.length());
    return taken;
  }

  private void advance(int count) {
    for (int end = Math.min(at + count, text.length()); at < end; at++) {
      line += text.charAt(at) == '\n' ? 1 : 0;
    }
  }

  private void descend() {
    if (++depth > MAX_DEPTH) {
      throw new IllegalArgumentException(
          "its script nests more than %d levels deep in line %d, so it can't be searched for pipes: run it with bash"
              .formatted(MAX_DEPTH, line));
    }
  }

  private static String unquoted(String word) {
    return QUOTED.matcher(word).matches()
        ? word.substring(1, word.length() - 1)
        : word.replaceAll("[\"'\\\\]", "");
  }
}
