package io.mycelium.fleet.api;

import java.io.Serial;

/** The event log can't answer an audit query; the message says why and what to do. */
public final class AuditException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1L;

  private final Outcome.Reason reason;

  /** A refusal. */
  public AuditException(Outcome.Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  /** A refusal that follows from a failure. */
  public AuditException(Outcome.Reason reason, String message, Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  /** The kind of refusal. */
  public Outcome.Reason reason() {
    return reason;
  }
}
