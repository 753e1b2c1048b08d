package io.mycelium.runtime.leak;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Measures the heap that slots keep alive. */
@FunctionalInterface
public interface RetainedHeap {
  /** Measures once. Never fails or blocks; an immediate answer says why nothing was measured. */
  CompletableFuture<Answer> measure();

  /** The result of a measurement. */
  sealed interface Answer {
    /**
     * The heap was measured.
     *
     * @param bytesByLoader the bytes that each loader retains, by loader number
     */
    record Sizes(Map<Long, Long> bytesByLoader) implements Answer {}

    /**
     * The heap was not measured.
     *
     * @param reason a human-readable explanation
     */
    record NoDump(String reason) implements Answer {}
  }
}
