package io.mycelium.actors.token;

import io.mycelium.actors.event.Added;
import io.mycelium.runtime.event.EventType;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The events of {@link TokenActor}. */
public sealed interface TokenEvent {
  /** A token is valid from now on. */
  @EventType(name = "token.created", version = 2, baseVersion = 1)
  record Created(
      String name,
      String role,
      String sha256,
      @Added List<String> components,
      @Added @Nullable Instant expires)
      implements TokenEvent {
    /** Supplies the list of a token without limits. */
    public Created {
      components = List.copyOf(Objects.requireNonNullElse(components, List.of()));
    }
  }

  /**
   * A valid or revoked token has reached its end. Its time keeps it from coming back, so its hash
   * is not kept.
   */
  @EventType(name = "token.expired", version = 1)
  record Expired(String name, String sha256) implements TokenEvent {}

  /** A token is never valid again; its name is empty if the fleet had not heard of it. */
  @EventType(name = "token.revoked", version = 1)
  record Revoked(String name, String sha256) implements TokenEvent {}
}
