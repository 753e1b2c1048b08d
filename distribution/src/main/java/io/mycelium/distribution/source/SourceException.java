package io.mycelium.distribution.source;

import io.mycelium.distribution.source.access.Addresses;
import org.jspecify.annotations.Nullable;

/**
 * A source did not deliver; the message says what it did instead, without the secrets of addresses.
 */
public final class SourceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean withoutPlace;
  private final boolean temporary;

  /** Says what the source did. */
  public SourceException(String message) {
    this(message, null);
  }

  /** Says what the source did and what the system reported. */
  public SourceException(String message, @Nullable Throwable cause) {
    this(message, cause, false, false);
  }

  private SourceException(
      String message, @Nullable Throwable cause, boolean withoutPlace, boolean temporary) {
    super(Addresses.redacted(message), cause);
    this.temporary = temporary;
    this.withoutPlace = withoutPlace;
  }

  /** A source serves as many as it can, and may have a place later. That is no fault of it. */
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

  /** Whether the source was only full. */
  public boolean isWithoutPlace() {
    return withoutPlace;
  }
}
