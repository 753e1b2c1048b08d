package io.mycelium.runtime.exec;

import io.mycelium.runtime.FailureText;
import java.util.List;

/** Explains the exit status of a program that has failed. */
final class ExitFailure {
  private static final int BROKEN_PIPE = ProgramAttempt.SIGNALS + 13;
  private static final int MAX_SIGNAL = 64;
  private static final int MAX_QUOTED_LENGTH = 300;

  private ExitFailure() {}

  /** The reason, with hints from the last lines of the program's log. */
  static String reason(
      ProgramSlot.Parts slot,
      int status,
      List<String> lastLines,
      AttemptLimits measured,
      boolean hasSecrets) {
    String lastLine = lastLines.isEmpty() ? "" : lastLines.getLast();
    StringBuilder text = new StringBuilder("the program exited with status " + status);
    if (status > ProgramAttempt.SIGNALS && status <= ProgramAttempt.SIGNALS + MAX_SIGNAL) {
      text.append(" (signal %d)".formatted(status - ProgramAttempt.SIGNALS));
    }
    if (status == BROKEN_PIPE) {
      text.append(
          ", perhaps because a command such as head has closed a pipe early (use one that reads to the end, such as sed -n 1,10p)");
    }
    text.append(measured.hint(status, lastLine));
    text.append(WorkingFolder.hint(slot.spec(), lastLine));
    slot.root().ifPresent(root -> text.append(SandboxMounts.hint(root, lastLines)));
    // The reason is stored in an event, and the line may show a secret in an unmasked form.
    if (!lastLine.isEmpty() && !hasSecrets) {
      text.append(": ").append(FailureText.cut(lastLine.strip(), MAX_QUOTED_LENGTH));
    }
    return text.toString();
  }
}
