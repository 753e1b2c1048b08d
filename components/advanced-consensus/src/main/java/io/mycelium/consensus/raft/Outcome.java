package io.mycelium.consensus.raft;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The answer to a {@link Command}.
 *
 * @param text a value, the owner of a lock, or the reason for a refusal
 * @param token the fencing token of a lock
 */
record Outcome(Status status, String text, long token) {
  /** Snapshots store the names. */
  enum Status {
    /** It was found or changed. */
    YES,
    /** It was not found, or its condition did not hold. */
    NO,
    /** It would exceed a limit of the store. */
    REFUSED
  }

  private static final Outcome YES = new Outcome(Status.YES, "", 0);
  private static final Outcome NO = new Outcome(Status.NO, "", 0);

  static Outcome of(boolean yes) {
    return yes ? YES : NO;
  }

  static Outcome refused(String reason) {
    return new Outcome(Status.REFUSED, reason, 0);
  }

  boolean yes() {
    return status == Status.YES;
  }

  void write(DataOutput out) throws IOException {
    Texts.write(out, status.name());
    Texts.write(out, text);
    out.writeLong(token);
  }

  static Outcome read(DataInput in) throws IOException {
    return new Outcome(Status.valueOf(Texts.read(in)), Texts.read(in), in.readLong());
  }
}
