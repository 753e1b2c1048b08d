package io.mycelium.actors.task;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Why a task has failed, as a stable code and a plain message.
 *
 * <p>Both are derived from the stored reason, so they are the same for live and replayed tasks,
 * whichever build ran them. INVARIANT: a pattern here is never removed, and the texts that it
 * matches keep their beginning.
 *
 * @param code lower case with hyphens; one of the core's, or the component's own
 * @param message for people, without exception classes and stack frames
 */
public record TaskFailure(String code, String message) {
  private static final Pattern OWN_CODE =
      Pattern.compile("\\[(?=[^]]{1,64}])([a-z][a-z0-9]*(?:-[a-z0-9]+)*)] ");

  private static final List<Rule> CORE_CODES =
      List.of(
          new Rule(
              "time-limit", "ran longer than its time limit of |it ran longer than its limit "),
          new Rule("attempts-exhausted", "lost \\d+ attempts, the limit is "),
          new Rule("load-failed", "[^\\s:]+ can't be loaded: "),
          new Rule("invalid-result", "the component has returned null |the result has \\d+ bytes"),
          new Rule("process-ended", "its process ended with |slot \\S+ is gone: "),
          new Rule("unloaded", "the task did not end when its component was unloaded"),
          new Rule("not-started", "slot \\S+ (unloads|runs \\d+ tasks)|nothing is loaded"),
          new Rule("trapped", "the module has trapped: "),
          new Rule("archived", "archived in "));

  /** The frames and causes after the message; the stored text may end within the first. */
  private static final Pattern TRACE =
      Pattern.compile("\n(?:  at |caused by |  \\(its stack |  at?\\z).*", Pattern.DOTALL);

  /** The class of the exception that the operation threw, which may have any name. */
  private static final Pattern THROWN =
      Pattern.compile("^(?:[\\w$]++\\.){1,32}+\\p{Lu}[\\w$]*+(?:: |\\z)");

  /** The class of an exception that the message quotes. */
  private static final Pattern QUOTED =
      Pattern.compile("\\b(?:[\\w$]++\\.){1,32}+[\\w$]*(?:Exception|Error): ");

  private record Rule(String code, Pattern start) {
    Rule(String code, String start) {
      this(code, Pattern.compile(start));
    }
  }

  /** The failure of a task; empty unless its phase is {@code FAILED}. */
  public static Optional<TaskFailure> of(TaskReply.Description task) {
    return task.phase() == TaskReply.Phase.FAILED
        ? Optional.of(ofReason(task.detail()))
        : Optional.empty();
  }

  /** The failure that the reason of a {@code task.failed} event stands for. */
  public static TaskFailure ofReason(String reason) {
    String text = TRACE.matcher(reason).replaceFirst("");
    Matcher own = OWN_CODE.matcher(text);
    if (own.lookingAt()) {
      return plain(own.group(1), text.substring(own.end()));
    }
    return CORE_CODES.stream()
        .filter(rule -> rule.start().matcher(text).lookingAt())
        .findFirst()
        .map(rule -> plain(rule.code(), text))
        .orElseGet(() -> plain("operation-failed", THROWN.matcher(text).replaceFirst("")));
  }

  private static TaskFailure plain(String code, String text) {
    String message = QUOTED.matcher(text).replaceAll("").strip();
    return new TaskFailure(
        code, message.isEmpty() ? "the operation failed without a message" : message);
  }
}
