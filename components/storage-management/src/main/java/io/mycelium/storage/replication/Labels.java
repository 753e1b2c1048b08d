package io.mycelium.storage.replication;

import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import io.mycelium.storage.volume.Label;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.time.Duration;

/** The label of a primary's current copies, which changes when writes begin and pause. */
final class Labels {
  private static final Duration IDLE = Duration.ofSeconds(2);

  /** Also without a pause the generation grows, so that an older file can be told. */
  private static final Duration MAX_AGE = Duration.ofSeconds(15);

  private static final Reply DONE = Reply.of(0);

  /** Writes a label to every current copy. */
  interface Writer {
    Reply write(Label label) throws IOException, InterruptedException;
  }

  private final Writer writer;
  private volatile Label label;
  private volatile long branch;
  private volatile long written;
  private volatile Deadline idle = Deadline.after(IDLE);
  private volatile Deadline old = Deadline.after(MAX_AGE);

  Labels(Label label, long branch, Writer writer) {
    this.label = label;
    this.branch = branch;
    this.writer = writer;
  }

  static Request request(Label label) {
    return new Request(Nbd.WRITE, Nbd.FUA, label.sizeBytes(), Label.BYTES, label.bytes());
  }

  Label label() {
    return label;
  }

  /** The last generation that this epoch has written; 0 before the first. */
  long written() {
    return written;
  }

  /** The next label is of this branch. */
  void continueOn(long next) {
    branch = next;
  }

  /** Returns when the copies have the present branch, and before a write a writable generation. */
  Reply update(boolean beforeWrite) throws IOException, InterruptedException {
    if (beforeWrite) {
      idle = Deadline.after(IDLE);
    }
    if (!isOutdated(beforeWrite)) {
      return DONE;
    }
    synchronized (this) {
      Reply reply = DONE;
      while (reply.error() == 0 && isOutdated(beforeWrite)) {
        reply = write(label.towardsWriting(branch));
      }
      return reply;
    }
  }

  private boolean isOutdated(boolean beforeWrite) {
    Label now = label;
    return now.branch() != branch || (beforeWrite && !now.isWritable());
  }

  /** The caller has flushed every copy, and holds back writes. */
  synchronized void clean() throws IOException, InterruptedException {
    for (int error = 0; error == 0 && !label.isClean(); ) {
      error = write(label.at(label.branch(), label.generation() + 1)).error();
    }
  }

  private Reply write(Label next) throws IOException, InterruptedException {
    Reply reply = writer.write(next);
    if (reply.error() == 0) {
      label = next;
      written = next.generation();
      old = Deadline.after(MAX_AGE);
    }
    return reply;
  }

  /** Keeps a cleaning that fails from being repeated at once. */
  void postpone() {
    idle = Deadline.after(IDLE);
    old = Deadline.after(MAX_AGE);
  }

  boolean isDue() {
    return idle.isOver() || old.isOver();
  }
}
