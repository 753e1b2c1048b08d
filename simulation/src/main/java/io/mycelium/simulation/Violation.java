package io.mycelium.simulation;

/** A broken invariant, by its name in the manual. */
record Violation(String invariant, String detail) {
  @Override
  public String toString() {
    return invariant + ": " + Story.readable(detail);
  }
}
