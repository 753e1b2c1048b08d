package io.mycelium.fleet.api;

import io.mycelium.fleet.operator.RefusedException;
import java.util.Locale;

/** The errors of the API with their HTTP status; the names are stable. */
public enum ApiError {
  /** The request is malformed or has an invalid value. */
  INVALID(400),
  /** A machine would join as a member, and has named no ports. */
  NEEDS_PORTS(400),
  /** No token, or an unknown one. */
  UNAUTHENTICATED(401),
  /** The token's role, a signature or the host name does not allow the request. */
  FORBIDDEN(403),
  /** The resource does not exist. */
  NOT_FOUND(404),
  /** The path does not support this method. */
  METHOD_NOT_ALLOWED(405),
  /** The request conflicts with the current state. */
  CONFLICT(409),
  /** The body is over the limit. */
  TOO_LARGE(413),
  /** A limit on concurrent requests or open work is reached. */
  OVERLOADED(429),
  /** A fault of the node. */
  INTERNAL(500),
  /** The fleet can't serve the request now. */
  UNAVAILABLE(503),
  /** The node is starting or stopping, and has done nothing. */
  NOT_READY(503);

  private final int status;

  ApiError(int status) {
    this.status = status;
  }

  /** The HTTP status. */
  public int status() {
    return status;
  }

  /** The stable name in the JSON. */
  public String code() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static ApiError of(Outcome.Reason reason) {
    return switch (reason) {
      case INVALID -> INVALID;
      case NOT_FOUND -> NOT_FOUND;
      case CONFLICT -> CONFLICT;
      case FORBIDDEN -> FORBIDDEN;
      case OVERLOADED -> OVERLOADED;
      case UNAVAILABLE -> UNAVAILABLE;
    };
  }

  /** Whether a node has answered with this error. */
  public boolean caused(RefusedException refusal) {
    return refusal.code().equals(code());
  }
}
