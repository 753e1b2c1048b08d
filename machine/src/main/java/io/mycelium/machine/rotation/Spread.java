package io.mycelium.machine.rotation;

import java.util.Locale;

/** Has the running nodes of the fleet take a step of a replacement. */
@FunctionalInterface
public interface Spread {
  /** A step that a node can repeat. */
  enum Step {
    /** Nothing; it shows that a member answers before anything is changed. */
    CHECK,
    /** The node takes the authority that the asking member has. */
    AUTHORITY,
    /** The node gets a certificate of that authority. */
    CERTIFICATE,
    /** A member takes the journal's password from the asking member. */
    JOURNAL;

    /** The name in the API. */
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Blocks; throws unless all running members have taken the step. */
  void toAll(Step step);
}
