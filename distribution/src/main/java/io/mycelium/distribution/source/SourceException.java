package io.mycelium.distribution.source;

import io.mycelium.distribution.source.access.Addresses;
import org.jspecify.annotations.Nullable;

/**
 * A source failed to deliver. The message describes the failure, without the secrets of addresses.
 */
public final class SourceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean withoutPlace;
  private final boolean temporary;
  private final int status;

  /** A failure without an underlying exception. */
  public SourceException(String message) {
    this(message, null);
  }

  /** A failure with its cause. */
  public SourceException(String message, @Nullable Throwable cause) {
    this(message, cause, false, false, 0);
  }

  private SourceException(
      String message,
      @Nullable Throwable cause,
      boolean withoutPlace,
      boolean temporary,
      int status) {
    super(Addresses.redacted(message), cause);
    this.status = status;
    this.temporary = temporary;
    this.withoutPlace = withoutPlace;
  }

  /** The source has no free upload slot, and may have one later. This does not count against it. */
  public static SourceException withoutPlace() {
    return new SourceException("it is busy", null, true, false, 0);
  }

  /** A server did not answer, or can't serve requests just now. */
  static SourceException temporary(String message, @Nullable Throwable cause) {
    return new SourceException(message, cause, false, true, 0);
  }

  /** A server has answered with the status of an error. */
  static SourceException answered(int status, String message) {
    return new SourceException(message, null, false, Retries.isTemporary(status), status);
  }

  /** The HTTP status of the server's answer; 0 if the failure was another. */
  public int status() {
    return status;
  }

  boolean isTemporary() {
    return temporary;
  }

  /** Whether the source only had no free upload slot. */
  public boolean isWithoutPlace() {
    return withoutPlace;
  }
}
