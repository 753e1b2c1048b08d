package io.mycelium.node.api.http;

import io.mycelium.fleet.api.Principal;
import java.util.Optional;
import org.eclipse.jetty.server.Request;

/** Authenticates requests that have no bearer token. */
@FunctionalInterface
public interface BrowserLogins {
  /** Accepts no request. */
  BrowserLogins NONE = (_, _) -> Optional.empty();

  /**
   * The owner of the request's login; empty if the request claims none.
   *
   * @throws ApiException if the login is not valid for this request; the message quotes nothing
   */
  Optional<Principal> owner(Route route, Request request);

  /** Throws an {@link ApiException} if a login may not send this body to this path. */
  default void checkBody(String path, byte[] body) {}
}
