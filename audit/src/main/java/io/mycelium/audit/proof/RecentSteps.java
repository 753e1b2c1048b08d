package io.mycelium.audit.proof;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The last rounds of a signer, as other members may follow them. Thread-safe. */
final class RecentSteps {
  private static final int MAX_STEPS = 64;

  private final List<TreeStep> steps = new ArrayList<>();

  /** When the last round has ended; null unless it signed the whole feed. */
  private @Nullable Instant completedAt;

  /** A round has read the feed to its end, and all of it is signed. */
  synchronized void complete(TreeStep step, Instant now) {
    if (steps.isEmpty() || steps.getLast().size() < step.size()) {
      steps.add(step);
    }
    if (steps.size() > MAX_STEPS) {
      steps.removeFirst();
    }
    completedAt = now;
  }

  /** Offers nothing until the next complete round. */
  synchronized void withdraw() {
    completedAt = null;
  }

  /** See {@link TreeSource#stepsFrom}. */
  synchronized Optional<List<TreeStep>> from(long leaves, Instant now, Duration maxAge) {
    return completedAt == null || Duration.between(completedAt, now).abs().compareTo(maxAge) > 0
        ? Optional.empty()
        : Optional.of(steps.stream().filter(step -> step.size() >= leaves).toList());
  }
}
