package io.mycelium.distribution.cache;

import io.mycelium.distribution.FullDisk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A cache operation failed or was refused; {@link #reason} says why. */
public final class CacheException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public enum Reason {
    /** The file system has too little free space. */
    DISK_FULL,
    /** A limit of the cache itself would be exceeded. */
    LIMIT,
    /** Another process or object uses the folder. */
    IN_USE,
    /** The folder was written by a newer program, or is not a cache. */
    LAYOUT,
    /** The bundle is not, or not completely, in the cache. */
    ABSENT,
    /** Another caller is downloading the bundle. */
    BUSY,
    /** Bytes on disk are corrupt. */
    ROTTEN,
    /** Reading or writing failed. */
    IO
  }

  private final Reason reason;

  /** A failure without an underlying exception. */
  public CacheException(Reason reason, String message) {
    this(reason, message, null);
  }

  /** A failure with its cause. */
  public CacheException(Reason reason, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  /** Why the operation failed. */
  public Reason reason() {
    return reason;
  }

  /** Runs an action, and reports its failure as {@link Reason#IO}. */
  static <T> T attempt(String what, FileAction<T> action) {
    try {
      return action.run();
    } catch (IOException e) {
      throw new CacheException(Reason.IO, "cannot %s: %s".formatted(what, FullDisk.orText(e)), e);
    }
  }

  @FunctionalInterface
  interface FileAction<T> {
    T run() throws IOException;
  }
}
