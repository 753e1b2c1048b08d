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

  boolean isWhole(String name) {
    return name.equals(Source.INPUT) || step(name).hasSucceeded();
  }
}
