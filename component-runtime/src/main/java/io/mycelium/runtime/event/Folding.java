package io.mycelium.runtime.event;

/** A state that computes its successor from an event. */
public interface Folding<E, S> {
  /** The state after the event; no clock, no randomness, no I/O. */
  S after(E event);
}
