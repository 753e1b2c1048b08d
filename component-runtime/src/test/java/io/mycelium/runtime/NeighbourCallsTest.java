package io.mycelium.runtime;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Objects;
import java.util.concurrent.SynchronousQueue;
import org.junit.jupiter.api.Test;

class NeighbourCallsTest {
  private final SynchronousQueue<String> wrongAnswers = new SynchronousQueue<>();

  @Test
  void succeedDuring_whenOneCallFails_fails() {
    NeighbourCalls calls =
        new NeighbourCalls(() -> Objects.requireNonNullElse(wrongAnswers.poll(), "in"));

    assertThatThrownBy(() -> calls.succeedDuring(() -> wrongAnswers.put("wrong")))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("during the misconduct", "wrong");
  }
}
