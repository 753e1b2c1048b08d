package io.mycelium.runtime;

/** Receives the updates of one attempt, on any thread; must not block for long. */
@FunctionalInterface
public interface AttemptListener {
  /** Ignores all updates. */
  AttemptListener NONE = _ -> {};

  /** Takes one update. The other methods are short forms of this one. */
  void tell(AttemptUpdate update);

  /** Reports the attempt's progress. */
  default void progress(double fraction, String message) {
    tell(new AttemptUpdate.Progress(fraction, message));
  }

  /** Reports the attempt's status. */
  default void status(String json) {
    tell(new AttemptUpdate.Status(json));
  }

  /** Reports a line of the attempt's log. */
  default void log(String line) {
    tell(new AttemptUpdate.Line(line));
  }
}
