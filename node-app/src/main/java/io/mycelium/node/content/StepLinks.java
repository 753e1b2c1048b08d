package io.mycelium.node.content;

import io.mycelium.api.TaskId;
import java.util.List;
import java.util.Optional;

/**
 * Notes the shared tasks that an erasable run or item has started or reused, as records named
 * {@code step:USER STEP}. Blocks.
 */
public record StepLinks(KeyRecords records) {
  private static final String PREFIX = "step:";

  /** Notes a step before its submission, so that a crash hides none; returns the record's name. */
  public String add(TaskId user, TaskId step) {
    // A store may refuse the name that an erased user with the same id has had.
    for (int use = 1; ; use++) {
      String name = PREFIX + user + " " + step + (use == 1 ? "" : " " + use);
      if (records.get(name).isPresent()
          || records.store().swap(KeyRecords.kindOf(name), name, "", "used")) {
        return name;
      }
    }
  }

  /** The names of the records of one run or item. */
  public List<String> of(TaskId user) {
    return records
        .names(KeyRecords.kindOf(user.value()), name -> name.startsWith(PREFIX + user + " "))
        .toList();
  }

  /** The run or item in a record's name; empty for any other record. */
  public static Optional<TaskId> userOf(String name) {
    return name.startsWith(PREFIX)
        ? Optional.of(new TaskId(name.substring(PREFIX.length(), name.indexOf(' '))))
        : Optional.empty();
  }

  /** The step in the name of such a record. */
  public static TaskId stepOf(String name) {
    return new TaskId(name.split(" ", 3)[1]);
  }
}
