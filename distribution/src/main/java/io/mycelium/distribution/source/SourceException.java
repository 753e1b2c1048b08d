package io.mycelium.distribution.source;

import org.jspecify.annotations.Nullable;

/** A source did not deliver; the message says what it did instead. */
public final class SourceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean withoutPlace;

  /** Says what the source did. */
  public SourceException(String message) {
    this(message, null);
  }

  /** Says what the source did and what the system reported. */
  public SourceException(String message, @Nullable Throwable cause) {
    this(message, cause, false);
  }

  private SourceException(String message, @Nullable Throwable cause, boolean withoutPlace) {
    super(message, cause);
    this.withoutPlace = withoutPlace;
  }

  /** A source serves as many as it can, and may have a place later. That is no fault of it. */
  public static SourceException withoutPlace() {
    return new SourceException("it is busy", null, true);
  }

  /** Whether the source was only full. */
  public boolean isWithoutPlace() {
    return withoutPlace;
  }
}
