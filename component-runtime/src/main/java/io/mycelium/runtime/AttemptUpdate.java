package io.mycelium.runtime;

/** An update from a running attempt. The end of an attempt is an {@link AttemptResult} instead. */
public sealed interface AttemptUpdate {
  /** The attempt's progress, from 0 to 1. */
  record Progress(double fraction, String message) implements AttemptUpdate {}

  /** The attempt's structured status as JSON text, or empty. */
  record Status(String json) implements AttemptUpdate {}

  /** A line of the attempt's log. */
  record Line(String text) implements AttemptUpdate {}

  /** The attempt's health has changed; only for an operation with a health check. */
  record Checked(int port, boolean healthy, String problem) implements AttemptUpdate {}

  /** A later JVM can adopt the attempt's program from now on, by this token. */
  record Declared(String token) implements AttemptUpdate {}

  /** The state folder of the attempt's program has content, or has had some. */
  record UsedState() implements AttemptUpdate {}
}
