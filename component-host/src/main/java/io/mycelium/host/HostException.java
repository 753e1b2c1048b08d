package io.mycelium.host;

import org.jspecify.annotations.Nullable;

/** A host can't do what was asked. The message names the cause and the remedy; the host goes on. */
public final class HostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kinds of failures. */
  public enum Reason {
    /** No release is in the range, or it lacks the contract, the operation or a dependency. */
    NOT_FOUND,
    /** All releases in the range are yanked or revoked. */
    WITHDRAWN,
    /** The sources are down, too slow, or lack a file. */
    SOURCE,
    /** A log has another root or a bad signature, or a bundle differs from the signed one. */
    UNTRUSTED,
    /** A source's log is older than the one that the host has seen, or contradicts it. */
    LOG_CONFLICT,
    /** The disk or the host's share of it is full, or can't be written. */
    DISK,
    /** The directory is in use, damaged, or not that of this host. */
    DIRECTORY,
    /** The components in use leave no room within the memory limit. */
    MEMORY,
    /** The component can't be loaded here, or its start has thrown or taken too long. */
    LOAD_FAILED,
    /** An operation has failed. */
    OPERATION_FAILED,
    /** The wait took longer than its limit; the work goes on. */
    TIMEOUT,
    /** The waiting thread was interrupted, and still is. */
    INTERRUPTED
  }

  /** The kind of failure. */
  private final Reason reason;

  HostException(Reason reason, String message) {
    this(reason, message, null);
  }

  HostException(Reason reason, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  /** The kind of failure. */
  public Reason reason() {
    return reason;
  }
}
