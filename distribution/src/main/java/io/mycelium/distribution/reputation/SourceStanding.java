package io.mycelium.distribution.reputation;

/** A peer's standing as a source. It never affects the verification of the peer's bytes. */
public enum SourceStanding {
  /** The peer has delivered enough valid bytes; it is asked first, for as much as it can send. */
  PROVEN,
  /** The peer has little or bad evidence; no more is in flight from it than it has delivered. */
  UNPROVEN,
  /** The peer sent wrong bytes recently, and is not asked. */
  QUARANTINED
}
