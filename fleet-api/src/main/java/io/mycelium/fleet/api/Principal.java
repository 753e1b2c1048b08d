package io.mycelium.fleet.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * The caller of a request, under the name that the log records.
 *
 * @param name the name of the token
 * @param role the role of the token
 * @param components the patterns of the only components that it may use; none for all
 * @param expires when the token ends, in RFC 3339; empty for never
 */
public record Principal(
    String name,
    Role role,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> components,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String expires) {
  /** The beginning of the name of a person who has logged in by OpenID Connect. */
  public static final String PERSON = "oidc:";

  /** Supplies the fields that a token without limits leaves out. */
  public Principal {
    components = List.copyOf(Objects.requireNonNullElse(components, List.of()));
    expires = Objects.requireNonNullElse(expires, "");
  }

  /** A principal without limits. */
  public Principal(String name, Role role) {
    this(name, role, List.of(), "");
  }

  /** Whether the caller may use a component. */
  public boolean mayUse(String component) {
    return ComponentPatterns.allow(components, component);
  }

  /** Whether the caller's token has expired by a time. */
  public boolean hasExpired(Instant now) {
    return !expires.isEmpty() && !now.isBefore(Instant.parse(expires));
  }
}
