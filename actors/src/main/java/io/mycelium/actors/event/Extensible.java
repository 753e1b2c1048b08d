package io.mycelium.actors.event;

import io.mycelium.runtime.event.EventType;

/**
 * An event whose latest version the previous minor version can't read. It is stored under its
 * {@link EventType#baseVersion} unless it uses an {@link Added} field.
 */
public interface Extensible {
  /** Whether any added field has a value. */
  boolean usesAddedFields();
}
