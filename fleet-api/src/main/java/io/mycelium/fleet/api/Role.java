package io.mycelium.fleet.api;

/** The permission level of an API token; each role includes those before it. */
public enum Role {
  /** May only read. */
  VIEWER,
  /** May also submit and cancel tasks, append signed statements and drain nodes. */
  OPERATOR,
  /** May call every route. */
  ADMIN;

  /** Whether this role includes the other. */
  public boolean includes(Role other) {
    return compareTo(other) >= 0;
  }
}
