package io.mycelium.pipelines;

import io.mycelium.api.Steps;
import java.util.Optional;

/** Notices a change of a step's secrets, which a run can't keep like its releases and settings. */
final class StepChanges {
  private StepChanges() {}

  /**
   * A warning if they are no longer those from the start of the run's attempt. Throws the refusal
   * of a step that may no longer run, as after a yank.
   */
  static Optional<String> warning(StepRun step, Fleet fleet) {
    Steps.Resolved now = fleet.ask((port, run) -> port.resolve(run, step.work()));
    if (now.settings().equals(step.resolved.settings())) {
      return Optional.empty();
    }
    return Optional.of(
        "a secret of %s changed before step %s ended, so its tasks may have seen different values; run the pipeline again if that matters"
            .formatted(step.work().component(), step.step.name()));
  }
}
