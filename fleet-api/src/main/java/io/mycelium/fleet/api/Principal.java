package io.mycelium.fleet.api;

import java.util.Locale;
import java.util.Map;

/**
 * The caller of a request, under the name that the log records.
 *
 * @param name the name of the token
 * @param role what the token allows
 */
public record Principal(String name, Role role) {
  /** Its token as lists show it. */
  public Resource shown() {
    return new Resource(name, Map.of("name", name, "role", role.name().toLowerCase(Locale.ROOT)));
  }
}
