package io.mycelium.audit.proof;

import org.jspecify.annotations.Nullable;

/**
 * A fault that verification has found in a log.
 *
 * @param event the first event that is wrong; null if the fault is not one of an event
 * @param reason the description of the fault
 */
public record Fault(@Nullable EventName event, String reason) {
  @Override
  public String toString() {
    return event == null ? reason : event + ": " + reason;
  }
}
