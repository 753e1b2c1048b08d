package io.mycelium.runtime;

/** How an attempt ended. */
public sealed interface TaskOutcome {
  /** The operation returned a result. */
  record Succeeded(byte[] result) implements TaskOutcome {}

  /** The operation threw, or its result was refused. */
  record Failed(String reason) implements TaskOutcome {}

  /** The operation ended after it was told to stop. */
  record Cancelled() implements TaskOutcome {}
}
