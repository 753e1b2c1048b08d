package io.mycelium.actors.event;

/** An event that keeps its {@link EventType#baseVersion} unless it uses an {@link Added} field. */
public interface Extensible {
  /** Whether any added field has a value. */
  boolean usesAddedFields();
}
