package io.mycelium.pipelines;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The inputs of a run and the outputs of its steps so far, by the names that sources use. */
record Upstream(List<Source.Batch> inputs, Map<String, StepRun> steps) {
  StepRun step(String name) {
    return Objects.requireNonNull(steps.get(name));
  }

  List<Source.Batch> outputsOf(String name) {
    return name.equals(Source.INPUT) ? inputs : step(name).outputs;
  }

  /** The outputs as later steps get them: a step whose tasks were all silent has none. */
  List<Source.Batch> passedOn(String name) {
    return isWhole(name) && isSilent(name)
        ? outputsOf(name).stream().map(Source.Batch::withoutFiles).toList()
        : outputsOf(name);
  }

  /** Whether no task of a step has written or printed anything so far. */
  boolean isSilent(String name) {
    return !name.equals(Source.INPUT) && step(name).isSilent;
  }

  /** Whether a step may gather the outputs. */
  boolean isWhole(String name) {
    return name.equals(Source.INPUT) || (step(name).hasSucceeded() && !step(name).hasGaps);
  }
}
