package io.mycelium.security.request;

import java.io.Serial;

/** A well-formed request that is not carried out. */
public final class RefusedException extends RuntimeException {

  @Serial private static final long serialVersionUID = 1L;

  private final int status;
  private final String code;

  private RefusedException(int status, String code, String message) {
    super(message);
    this.status = status;
    this.code = code;
  }

  /** The caller may not do this. */
  public static RefusedException forbidden(String message) {
    return new RefusedException(403, "forbidden", message);
  }

  /** The request names something that does not exist. */
  public static RefusedException notFound(String message) {
    return new RefusedException(404, "not-found", message);
  }

  /** The request contradicts the stored state. */
  public static RefusedException conflict(String message) {
    return new RefusedException(409, "conflict", message);
  }

  /** The HTTP status. */
  public int status() {
    return status;
  }

  /** The error code, as in the node's API. */
  public String code() {
    return code;
  }
}
