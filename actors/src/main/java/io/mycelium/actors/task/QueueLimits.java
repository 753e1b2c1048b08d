package io.mycelium.actors.task;

import com.typesafe.config.Config;
import java.util.Optional;

/**
 * The bounds of the {@link TaskQueue} of one node.
 *
 * @param maxWaiting the most tasks that wait for a node
 * @param maxInputBytes the most input that they hold together
 */
public record QueueLimits(int maxWaiting, long maxInputBytes) {
  private static final String WAITING = "mycelium.tasks.max-waiting";
  private static final String INPUT = "mycelium.tasks.max-waiting-input";

  /** Refuses negative limits. */
  public QueueLimits {
    require(WAITING, maxWaiting);
    require(INPUT, maxInputBytes);
  }

  /** Reads {@code mycelium.tasks}. */
  public static QueueLimits from(Config config) {
    return new QueueLimits(config.getInt(WAITING), config.getBytes(INPUT));
  }

  /** Why a queue of this size is too large; empty if it is not. */
  Optional<String> exceededBy(int tasks, long inputBytes) {
    if (tasks > maxWaiting) {
      return Optional.of("the limit is %d waiting tasks (%s)".formatted(maxWaiting, WAITING));
    }
    return inputBytes > maxInputBytes
        ? Optional.of("the limit is %d bytes of input (%s)".formatted(maxInputBytes, INPUT))
        : Optional.empty();
  }

  private static void require(String key, long value) {
    if (value < 0) {
      throw new IllegalArgumentException("%s is %d, must be at least 0".formatted(key, value));
    }
  }
}
