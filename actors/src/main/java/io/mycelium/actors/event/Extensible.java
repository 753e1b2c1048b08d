package io.mycelium.actors.event;

import io.mycelium.runtime.event.EventType;

/** An event that keeps its {@link EventType#baseVersion} unless it uses an {@link Added} field. */
public interface Extensible {
  /** Whether any added field has a value. */
  boolean usesAddedFields();

  /** The version to store; an event that has gained fields twice also has one in between. */
  default int version(int base, int latest) {
    return usesAddedFields() ? latest : base;
  }
}
