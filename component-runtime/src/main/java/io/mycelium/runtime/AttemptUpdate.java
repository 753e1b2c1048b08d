package io.mycelium.runtime;

/** What an attempt tells while it runs. Its end is no update, but an {@link AttemptResult}. */
public sealed interface AttemptUpdate {
  /** Its progress, from 0 to 1. */
  record Progress(double fraction, String message) implements AttemptUpdate {}

  /** Its structured status as JSON text, or empty. */
  record Status(String json) implements AttemptUpdate {}

  /** A line of its log. */
  record Line(String text) implements AttemptUpdate {}

  /** Its health has changed; only for an operation with a health check. */
  record Checked(int port, boolean healthy, String problem) implements AttemptUpdate {}

  /** A later JVM can adopt its program from now on, by this token. */
  record Declared(String token) implements AttemptUpdate {}

  /** The state folder of its program has content, or has had some. */
  record UsedState() implements AttemptUpdate {}
}
