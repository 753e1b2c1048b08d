package io.mycelium.distribution.download;

import org.jspecify.annotations.Nullable;

/** A download ended without the whole bundle; what was verified stays for the next one. */
public final class TransferException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public enum Reason {
    /** No remaining source has the missing chunks. */
    NO_SOURCE,
    /** The cache refused; the cause is its exception. */
    CACHE,
    /** The caller was interrupted. */
    INTERRUPTED
  }

  private final Reason reason;
  private final transient @Nullable DownloadReport report;

  TransferException(
      Reason reason, String message, @Nullable Throwable cause, @Nullable DownloadReport report) {
    super(message, cause);
    this.reason = reason;
    this.report = report;
  }

  /** Why the download failed. */
  public Reason reason() {
    return reason;
  }

  /** The report up to the failure; null if the download had not started. */
  public @Nullable DownloadReport report() {
    return report;
  }
}
