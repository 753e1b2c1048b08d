package io.mycelium.actors.task.body;

import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import java.util.regex.Pattern;

/** The ids of tasks that are named after their work: {@code step.KEY.N}, with N from 1. */
public final class StepId {
  /** Begins each such id. */
  public static final String PREFIX = "step.";

  /** The command in the cause of each such task. */
  public static final String COMMAND = "step";

  private static final int KEY_DIGITS = 40;
  private static final Pattern ID = Pattern.compile("step\\.[0-9a-f]{40}\\.[1-9][0-9]{0,8}");

  private StepId() {}

  /** The id of the task with this number among those of one key. */
  public static TaskId of(Digest key, int number) {
    return new TaskId(PREFIX + key.hex().substring(0, KEY_DIGITS) + "." + number);
  }

  /** The N of an id of this form. */
  public static int numberOf(TaskId task) {
    return Integer.parseInt(task.value().substring(task.value().lastIndexOf('.') + 1));
  }

  /** Whether an id has this form. */
  public static boolean isOne(TaskId task) {
    return task.value().startsWith(PREFIX) && ID.matcher(task.value()).matches();
  }
}
