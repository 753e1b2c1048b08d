package io.mycelium.fleet.api;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The role that a route requires of its caller. */
public enum Access {
  /** No token is needed. */
  PUBLIC(null),
  /** A token that may read. */
  VIEWER(Role.VIEWER),
  /** A token that may change the fleet. */
  OPERATOR(Role.OPERATOR),
  /** A token that may do everything. */
  ADMIN(Role.ADMIN);

  private final @Nullable Role role;

  Access(@Nullable Role role) {
    this.role = role;
  }

  /** The least role; empty for a public route. */
  public Optional<Role> role() {
    return Optional.ofNullable(role);
  }
}
