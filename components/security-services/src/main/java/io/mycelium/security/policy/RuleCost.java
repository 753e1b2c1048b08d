package io.mycelium.security.policy;

import com.google.re2j.PatternSyntaxException;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableExpr;
import java.util.regex.Pattern;

/**
 * Bounds the steps that a condition can take. Variables are short strings and no macro builds a
 * list, so a loop has no more rounds than its range has nodes.
 */
final class RuleCost {

  /** The most steps of all rules together. */
  static final long MAX_STEPS = 50_000;

  private static final long MAX_PATTERN_SIZE = 10_000;
  private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d*,)?(\\d{1,9}),?}");

  private RuleCost() {}

  /** Refuses a condition whose cost has no small bound. */
  static long of(Rule rule, CelExpr condition) {
    return steps(rule, CelNavigableExpr.fromExpr(condition), false);
  }

  private static long steps(Rule rule, CelNavigableExpr node, boolean inLoop) {
    CelExpr expression = node.expr();
    boolean loop = expression.getKind() == CelExpr.ExprKind.Kind.COMPREHENSION;
    if (loop && inLoop) {
      throw rule.invalid("is too costly: it has a loop inside a loop; use 'in' for the inner one");
    }
    long below = node.children().mapToLong(child -> steps(rule, child, inLoop || loop)).sum();
    if (loop) {
      CelNavigableExpr range = CelNavigableExpr.fromExpr(expression.comprehension().iterRange());
      long rounds = steps(rule, range, true);
      return rounds * (1 + below - rounds);
    }
    CelExpr.CelCall call = expression.callOrDefault();
    return 1 + below + (call.function().equals("matches") ? size(rule, call.args().getLast()) : 0);
  }

  /** RE2 expands counted repetitions when it compiles a pattern, and nested ones multiply. */
  private static long size(Rule rule, CelExpr pattern) {
    if (pattern.constantOrDefault().getKind() != CelConstant.Kind.STRING_VALUE) {
      throw rule.invalid("is too costly: the pattern of 'matches' must be a literal");
    }
    String text = pattern.constant().stringValue();
    long size = text.length();
    for (var repetition : REPETITION.matcher(text).results().toList()) {
      size *= Math.max(1, Long.parseLong(repetition.group(1)));
      if (size > MAX_PATTERN_SIZE) {
        throw rule.invalid(
            "is too costly: its pattern may expand to more than %d characters; use + or * for {n}"
                .formatted(MAX_PATTERN_SIZE));
      }
    }
    try {
      var _ = com.google.re2j.Pattern.compile(text);
    } catch (PatternSyntaxException e) {
      // CEL would report this only when it evaluates the rule, and so deny everything.
      throw rule.invalid("does not compile: " + e.getMessage());
    }
    return size;
  }
}
