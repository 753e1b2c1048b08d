package io.mycelium.actors.node;

/** The kind of a node in the fleet. It can change, so it is never a role of the Pekko cluster. */
public enum NodeKind {
  /** A client of the HTTP API; not a member, runs nothing. */
  HYPHA,
  /** An ordinary member, which runs the tasks that are placed on it. */
  RHIZOMORPH,
  /** A member that was promoted to coordinate for as long as it is needed. */
  DYNAMIC_SCLEROTIUM,
  /** A member that coordinates permanently. */
  DEDICATED_SCLEROTIUM;

  /** Whether nodes of this kind coordinate, and so host the fleet's entities. */
  public boolean isSclerotium() {
    return this == DYNAMIC_SCLEROTIUM || this == DEDICATED_SCLEROTIUM;
  }
}
