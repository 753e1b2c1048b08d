package io.mycelium.actors.service;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.TaskId;
import java.util.Locale;
import java.util.regex.Pattern;

/** The name of a service, and the ids of its tasks. */
public record ServiceName(String value) {
  private static final Pattern VALID = Pattern.compile("[a-z0-9][a-z0-9-]{0,62}");

  /** Converts to lower case, and refuses a malformed name. */
  public ServiceName {
    value = value.toLowerCase(Locale.ROOT);
    if (!VALID.matcher(value).matches()) {
      throw new IllegalArgumentException(
          "service name '%s' is not 1 to 63 letters, digits and hyphens, like web-shop"
              .formatted(value));
    }
  }

  TaskId task(long number) {
    return new TaskOrigin.Replica(value, number).task();
  }

  @Override
  public String toString() {
    return value;
  }
}
