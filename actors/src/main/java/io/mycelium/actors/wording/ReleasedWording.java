package io.mycelium.actors.wording;

import io.mycelium.runtime.FailureCode;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads the texts of failures that versions up to 0.4.0 have stored without a code.
 *
 * <p>INVARIANT: no rule is changed, removed or added; a new failure gets a code.
 */
public final class ReleasedWording {
  private static final String OVERDUE = "ran longer than its time limit of ";

  private static final List<Rule> CODES =
      List.of(
          new Rule(FailureCode.TIME_LIMIT, OVERDUE + "|it ran longer than its limit "),
          new Rule(FailureCode.ATTEMPTS_EXHAUSTED, "lost \\d+ attempts, the limit is "),
          new Rule(FailureCode.LOAD_FAILED, "[^\\s:]+ can't be loaded: "),
          new Rule(
              FailureCode.INVALID_RESULT,
              "the component has returned null |the result has \\d+ bytes"),
          new Rule(FailureCode.PROCESS_ENDED, "its process ended with |slot \\S+ is gone: "),
          new Rule(FailureCode.UNLOADED, "the task did not end when its component was unloaded"),
          new Rule(
              FailureCode.NOT_STARTED, "slot \\S+ (unloads|runs \\d+ tasks)|nothing is loaded"),
          new Rule(FailureCode.TRAPPED, "the module has trapped: "),
          new Rule(FailureCode.ARCHIVED, "archived in "));

  private record Rule(FailureCode code, Pattern start) {
    Rule(FailureCode code, String start) {
      this(code, Pattern.compile(start));
    }
  }

  private ReleasedWording() {}

  /** The code for the reason of a failed task that has no mark. */
  public static FailureCode code(String reason) {
    return CODES.stream()
        .filter(rule -> rule.start().matcher(reason).lookingAt())
        .map(Rule::code)
        .findFirst()
        .orElse(FailureCode.OPERATION_FAILED);
  }

  /** Whether the reason of an ended attempt says that it was given up while it may still run. */
  public static boolean isGivenUp(String reason) {
    return reason.equals("moved off a drained node; the attempt does not count")
        || reason.startsWith(OVERDUE)
        || reason.startsWith("did not confirm within ")
        || reason.startsWith("lost while stopping: ");
  }
}
