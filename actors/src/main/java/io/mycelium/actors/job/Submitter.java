package io.mycelium.actors.job;

import io.mycelium.actors.event.Cause;

/**
 * The principal in whose name tasks are submitted later, and whom the security policy judges.
 *
 * @param trace identifies the request, so that its repetition has no effect
 */
public record Submitter(String name, String role, String trace) {
  /** The cause of the events that follow from the request. */
  public Cause cause(String command) {
    return new Cause(name, command, null, trace);
  }
}
