package io.mycelium.pipelines;

import io.mycelium.api.Steps;
import java.util.Optional;

/**
 * Notices when a step's settings, secrets or dependencies change, which a run can't hold like its
 * version.
 */
final class StepChanges {
  private StepChanges() {}

  /** A warning if they are no longer those from the start of the run's attempt. */
  static Optional<String> warning(StepRun step, Fleet fleet) {
    Steps.Resolved now;
    try {
      now = fleet.ask((port, run) -> port.resolve(run, step.work()));
    } catch (IllegalArgumentException e) {
      return Optional.of(
          "step %s has succeeded, but would now be refused: %s"
              .formatted(step.step.name(), e.getMessage()));
    }
    boolean hasSameSettings = now.settings().equals(step.resolved.settings());
    if (hasSameSettings && now.content().equals(step.resolved.content())) {
      return Optional.empty();
    }
    return Optional.of(
        "the %s of %s changed before step %s ended, so the tasks of this run may have seen different ones; run the pipeline again"
            .formatted(
                hasSameSettings ? "dependencies" : "secrets or settings",
                step.work().component(),
                step.step.name()));
  }
}
