package io.mycelium.actors.resident;

import io.mycelium.api.TaskId;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The name of a resident, and the ids of its tasks. */
public record ResidentName(String value) {
  private static final String NAME = "[a-z0-9][a-z0-9-]{0,62}";
  private static final Pattern VALID = Pattern.compile(NAME);
  private static final Pattern TASK = Pattern.compile("resident\\.(" + NAME + ")\\.[0-9]+");

  /** Converts to lower case, and refuses a malformed name. */
  public ResidentName {
    value = value.toLowerCase(Locale.ROOT);
    if (!VALID.matcher(value).matches()) {
      throw new IllegalArgumentException(
          "resident name '%s' is not 1 to 63 letters, digits and hyphens, like log-shipper"
              .formatted(value));
    }
  }

  /** The resident that a task's id names, if it has the form of a resident's task. */
  public static Optional<ResidentName> ofTask(TaskId task) {
    Matcher id = TASK.matcher(task.value());
    return id.matches() ? Optional.of(new ResidentName(id.group(1))) : Optional.empty();
  }

  TaskId task(long number) {
    return new TaskId("resident.%s.%d".formatted(value, number));
  }

  @Override
  public String toString() {
    return value;
  }
}
