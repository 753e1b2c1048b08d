package io.mycelium.actors.task;

import io.mycelium.actors.wording.ReleasedWording;
import io.mycelium.runtime.FailureCode;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Why a task has failed, as a stable code and a plain message. Both follow from what is stored, so
 * they are the same for live and replayed tasks.
 *
 * @param code lower case with hyphens; a {@link FailureCode}, or that of the reason's mark
 * @param message the human-readable text, without exception classes and stack frames
 */
public record TaskFailure(String code, String message) {
  /** The frames and causes after the message; the stored text may end within the first. */
  private static final Pattern TRACE =
      Pattern.compile("\n(?:  at |caused by |  \\(its stack |  at?\\z).*", Pattern.DOTALL);

  /** The class of the exception that the operation threw, which may have any name. */
  private static final Pattern THROWN =
      Pattern.compile("^(?:[\\w$]++\\.){1,32}+\\p{Lu}[\\w$]*+(?:: |\\z)");

  /** The class of an exception that the message quotes. */
  private static final Pattern QUOTED =
      Pattern.compile("\\b(?:[\\w$]++\\.){1,32}+[\\w$]*(?:Exception|Error): ");

  /** The failure of a task; empty unless its phase is {@code FAILED}. */
  public static Optional<TaskFailure> of(TaskReply.Description task) {
    return task.phase() == TaskReply.Phase.FAILED
        ? Optional.of(of(task.code(), task.detail()))
        : Optional.empty();
  }

  /**
   * The failure that a stored code and reason stand for.
   *
   * @param code null if the reason has a mark, or was stored for nodes before version 0.3.0
   */
  public static TaskFailure of(@Nullable String code, String reason) {
    String text = TRACE.matcher(reason).replaceFirst("");
    Optional<String> mark = FailureCode.markOf(text);
    if (mark.isPresent()) {
      return plain(mark.get(), text.substring(FailureCode.marked(mark.get(), "").length()));
    }
    String core = code == null ? ReleasedWording.code(text).text() : code;
    boolean isThrown = core.equals(FailureCode.OPERATION_FAILED.text());
    return plain(core, isThrown ? THROWN.matcher(text).replaceFirst("") : text);
  }

  /** Whether it has this code of the core. */
  public boolean is(FailureCode core) {
    return code.equals(core.text());
  }

  private static TaskFailure plain(String code, String text) {
    String message = QUOTED.matcher(text).replaceAll("").strip();
    return new TaskFailure(
        code, message.isEmpty() ? "the operation failed without a message" : message);
  }
}
