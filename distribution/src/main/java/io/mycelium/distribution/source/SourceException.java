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

  /** A failure without an underlying exception. */
  public SourceException(String message) {
    this(message, null);
  }

  /** A failure with its cause. */
  public SourceException(String message, @Nullable Throwable cause) {
    this(message, cause, false, false);
  }

  private SourceException(
      String message, @Nullable Throwable cause, boolean withoutPlace, boolean temporary) {
    super(Addresses.redacted(message), cause);
    this.temporary = temporary;
    this.withoutPlace = withoutPlace;
  }

  /** The source has no free upload slot, and may have one later. This does not count against it. */
  public static SourceException withoutPlace() {
    return new SourceException("it is busy", null, true, false);
  }

  /** A server did not answer, or can't serve requests just now. */
  static SourceException temporary(String message, @Nullable Throwable cause) {
    return new SourceException(message, cause, false, true);
  }

  boolean isTemporary() {
    return temporary;
  }

  /** Whether the source only had no free upload slot. */
  public boolean isWithoutPlace() {
    return withoutPlace;
  }
}
