package io.mycelium.node.api.reuse;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.step.StoredTask;
import java.util.List;
import java.util.Optional;

/**
 * The rules for a task that repeats reusable work on request. Once it has succeeded, the earlier
 * tasks of its key are not reused, even if its own result is lost. Pure.
 *
 * <p>The trace of its submission ends with a mark. No user can write one, since the rest of a
 * step's trace consists of ids.
 */
final class Reruns {
  /** Marks a rerun that replaces the earlier results for everybody. */
  static final String FOR_ALL = " (rerun)";

  /** Marks the rerun of a limited token, which replaces them for that token only. */
  static final String FOR_SUBMITTER = " (own rerun)";

  private Reruns() {}

  static boolean isMarked(Cause submission) {
    return !unmarked(submission).equals(submission.trace());
  }

  /** The trace of the request. */
  static String unmarked(Cause submission) {
    int mark = submission.trace().indexOf(" (");
    return mark < 0 ? submission.trace() : submission.trace().substring(0, mark);
  }

  /** How many of the first tasks of a key are replaced for this principal. */
  static int replaced(List<Optional<StoredTask>> tasks, String principal) {
    int index = tasks.size() - 1;
    while (index > 0 && tasks.get(index).filter(task -> replaces(task, principal)).isEmpty()) {
      index--;
    }
    return Math.max(0, index);
  }

  private static boolean replaces(StoredTask task, String principal) {
    Cause cause = task.first().cause();
    return task.hasSucceeded()
        && TaskOrigin.Step.isSubmittedWith(cause)
        && (cause.trace().endsWith(FOR_ALL)
            || (cause.trace().endsWith(FOR_SUBMITTER) && cause.principal().equals(principal)));
  }
}
