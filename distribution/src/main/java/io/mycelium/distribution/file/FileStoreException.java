package io.mycelium.distribution.file;

import io.mycelium.distribution.FullDisk;
import org.jspecify.annotations.Nullable;

/** A file could not be stored, copied or fetched. The message is for users and names a remedy. */
public final class FileStoreException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Why the store failed. */
  public enum Reason {
    /** Every node has answered, and none has the file. */
    ABSENT,
    /** A node that is needed does not answer; the same call may succeed later. */
    UNAVAILABLE,
    /** The quota or the disk has no room for the file. */
    NO_ROOM,
    /** The file is too large, or its bytes do not have the stated size or digest. */
    INVALID,
    /** Reading or writing failed, or the thread was interrupted. */
    IO
  }

  private final Reason reason;

  /** A failure without an underlying exception. */
  public FileStoreException(Reason reason, String message) {
    this(reason, message, null);
  }

  /** A failure with its cause. */
  public FileStoreException(Reason reason, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  /** Why the store failed. */
  public Reason reason() {
    return reason;
  }

  /** A failure of the disk, or an interrupt, during the step that {@code what} names. */
  public static FileStoreException io(String what, Exception cause) {
    return new FileStoreException(
        FullDisk.explain(cause).isPresent() ? Reason.NO_ROOM : Reason.IO,
        "cannot %s: %s".formatted(what, FullDisk.orText(cause)),
        cause);
  }
}
