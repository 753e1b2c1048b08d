package io.mycelium.cli.task;

import io.mycelium.distribution.bundle.OperationSpec;

/** Writes a pattern of {@link OperationSpec#outputs} for {@code grep -E}. */
final class OutputExpression {
  private static final String SPECIAL = ".[\\()*+?{|^$";

  private OutputExpression() {}

  /** Matches those lines of {@code find .} that {@link OperationSpec#matcher} accepts. */
  static String of(String pattern) {
    StringBuilder text = new StringBuilder("^\\./(");
    boolean inGroup = false;
    int at = 0;
    while (at < pattern.length()) {
      char next = pattern.charAt(at++);
      if (next == '*' && pattern.startsWith("*", at)) {
        boolean folders = pattern.startsWith("*/", at);
        text.append(folders ? "(.*/)?" : ".*");
        at += folders ? 2 : 1;
      } else if (next == '*' || next == '?') {
        text.append(next == '*' ? "[^/]*" : "[^/]");
      } else if (next == '[') {
        int end = pattern.indexOf(']', at);
        text.append(bracket(pattern.substring(at, end)));
        at = end + 1;
      } else if (next == '{' || (inGroup && next == '}')) {
        inGroup = next == '{';
        text.append(inGroup ? '(' : ')');
      } else if (inGroup && next == ',') {
        text.append('|');
      } else {
        char plain = next == '\\' ? pattern.charAt(at++) : next;
        text.append(SPECIAL.indexOf(plain) < 0 ? "" : "\\").append(plain);
      }
    }
    return text + ")(/.*)?$";
  }

  /** In a pattern, {@code !} negates, and {@code ^} is itself. */
  private static String bracket(String members) {
    if (members.startsWith("!")) {
      return "[^" + members.substring(1) + (members.endsWith("-") ? "]" : "/]");
    }
    return members.startsWith("^") ? "[[.^.]" + members.substring(1) + "]" : "[" + members + "]";
  }
}
