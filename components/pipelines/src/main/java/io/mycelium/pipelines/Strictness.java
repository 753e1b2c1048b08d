package io.mycelium.pipelines;

/** Which warnings fail a run. */
enum Strictness {
  /** None does, since the file says {@code strict: false}. */
  NONE,
  /** A warning fails the run if results may be missing or wrong. This is the default. */
  UNSAFE,
  /** All do. */
  ALL
}
