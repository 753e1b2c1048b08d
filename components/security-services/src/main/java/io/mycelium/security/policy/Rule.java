package io.mycelium.security.policy;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One rule as it is written: {@code deny task NAME: CONDITION}.
 *
 * @param line where it starts, from 1
 */
record Rule(boolean denies, Action action, String name, String condition, int line) {

  static final int MAX_RULES = 256;
  static final int MAX_TEXT_LENGTH = 32_000;

  private static final Pattern HEAD =
      Pattern.compile(
          "(allow|deny)\\s+(task|load)\\s+([a-z0-9][a-z0-9._-]{0,63})\\s*:(.*)",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  /** What the core asks about, with the variables that are known at that time. All are strings. */
  enum Action {
    TASK(
        "principal.name",
        "principal.role",
        "task.id",
        "task.kind",
        "task.operation",
        "task.node",
        "task.zone",
        "component.name",
        "publisher",
        "tier"),
    LOAD(
        "component.name",
        "component.version",
        "publisher",
        "tier",
        "node.id",
        "node.name",
        "node.zone",
        "node.kind");

    private final String variables;

    Action(String... variables) {
      this.variables = String.join(" ", variables);
    }

    List<String> variables() {
      return List.of(variables.split(" "));
    }

    static Action of(String text) {
      return valueOf(text.toUpperCase(Locale.ROOT));
    }
  }

  /** Splits a policy into rules. A line that starts no rule continues the one before it. */
  static List<Rule> parse(String text) {
    if (text.length() > MAX_TEXT_LENGTH) {
      throw new IllegalArgumentException(
          "the policy has %d characters, the limit is %d"
              .formatted(text.length(), MAX_TEXT_LENGTH));
    }
    List<Rule> rules = new ArrayList<>();
    List<String> lines = text.replaceFirst("^\ufeff", "").lines().toList();
    for (int number = 1; number <= lines.size(); number++) {
      String line = lines.get(number - 1);
      Matcher head = HEAD.matcher(line.strip());
      if (head.matches()) {
        boolean denies = head.group(1).equalsIgnoreCase("deny");
        rules.add(new Rule(denies, Action.of(head.group(2)), head.group(3), head.group(4), number));
      } else if (!line.isBlank() && !line.strip().startsWith("#")) {
        if (rules.isEmpty() || !Character.isWhitespace(line.charAt(0))) {
          throw new IllegalArgumentException(
              ("line %d is not like 'deny task NAME: CONDITION', with allow or deny, and task or"
                      + " load; indent it if it continues a condition")
                  .formatted(number));
        }
        rules.add(rules.removeLast().continued(line));
      }
    }
    return checked(rules);
  }

  private Rule continued(String more) {
    return new Rule(denies, action, name, condition + "\n" + more, line);
  }

  private static List<Rule> checked(List<Rule> rules) {
    if (rules.isEmpty() || rules.size() > MAX_RULES) {
      throw new IllegalArgumentException(
          "the policy has %d rules, allowed are 1 to %d; 'mycelium policy clear' removes a policy"
              .formatted(rules.size(), MAX_RULES));
    }
    Set<String> names = new HashSet<>();
    for (Rule rule : rules) {
      if (!names.add(rule.name())) {
        throw rule.invalid("has the name of an earlier rule");
      }
    }
    return rules;
  }

  IllegalArgumentException invalid(String why) {
    return new IllegalArgumentException("rule '%s' in line %d %s".formatted(name, line, why));
  }
}
