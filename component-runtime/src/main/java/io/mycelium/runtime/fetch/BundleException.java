package io.mycelium.runtime.fetch;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** A bundle can't be obtained; the message is for the operator. */
public final class BundleException extends RuntimeException {
  /** The kind of failure. */
  public enum Kind {
    /** The bundle may be available later. */
    UNAVAILABLE,
    /** The bundle can't be fetched for now: the disk has no room, or the release is unknown. */
    REFUSED,
    /** This node may not have the bundle, or can't read it; other nodes may. */
    UNENTITLED,
    /** The bundle differs from the published one, or its signer is not trusted. */
    FORGED
  }

  @Serial private static final long serialVersionUID = 1L;

  private final Kind kind;

  /** Creates the exception; the message gives the cause and the remedy. */
  public BundleException(Kind kind, String message) {
    this(kind, message, null);
  }

  /** The same with the failure of the download or the cache. */
  public BundleException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  /** The kind of failure. */
  public Kind kind() {
    return kind;
  }
}
