package io.mycelium.actors.token;

import io.mycelium.actors.event.EventType;

/** The events of {@link TokenActor}. */
public sealed interface TokenEvent {
  /** A token is valid from now on. */
  @EventType(name = "token.created", version = 1)
  record Created(String name, String role, String sha256) implements TokenEvent {}

  /** A token is never valid again; its name is empty if the fleet had not heard of it. */
  @EventType(name = "token.revoked", version = 1)
  record Revoked(String name, String sha256) implements TokenEvent {}
}
