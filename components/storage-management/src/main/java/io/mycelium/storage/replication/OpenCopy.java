package io.mycelium.storage.replication;

import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import io.mycelium.storage.volume.Label;
import io.mycelium.storage.volume.Storage;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The session with one of this node's copies: its link to the daemon, and its checksums. */
final class OpenCopy {
  /** The pause before missing checksums are tried again. */
  private static final Duration RETRY = Duration.ofMinutes(1);

  private final Storage storage;
  private final Label label;
  private final Link link;
  private final @Nullable CheckedCopy checked;
  private final AtomicBoolean isCompleting = new AtomicBoolean();
  private volatile Deadline nextAttempt = Deadline.now();
  private volatile boolean isBroken;

  /** The turn is shared by the node's copies, so that one at a time is read for its checksums. */
  OpenCopy(Storage storage, Label label, Link link, Semaphore turn) throws IOException {
    this.storage = storage;
    this.label = label;
    this.link = link;
    this.checked =
        storage
            .files()
            .checksums()
            .open(label)
            .map(it -> new CheckedCopy(link::execute, it, turn, this::fail))
            .orElse(null);
  }

  /** The label that the copy had when it was opened. */
  Label label() {
    return label;
  }

  /** The session lasts as long as this link. Requests go to {@link #disk}. */
  Link link() {
    return link;
  }

  Disk disk() {
    return checked == null ? link::execute : checked;
  }

  private void fail(IOException e) {
    isBroken |= !(e instanceof ClosedChannelException);
    link.close("its checksums can't be used: " + Wire.textOf(e));
  }

  /** Starts to take missing checksums from the data; never waits. */
  void completeIfDue() {
    if (checked != null
        && !checked.isComplete()
        && nextAttempt.isOver()
        && isCompleting.compareAndSet(false, true)) {
      storage.context().executor().execute(this::complete);
    }
  }

  private void complete() {
    try {
      disk().complete();
    } catch (InterruptedException e) {
      link.close("the component is unloading");
    } finally {
      nextAttempt = Deadline.after(RETRY);
      isCompleting.set(false);
    }
  }

  /** Closes the checksums once the daemon has let go of the file. */
  void end() throws InterruptedException {
    if (checked == null) {
      return;
    }
    try {
      checked.close(storage.files().of(label.id()));
    } catch (IOException e) {
      storage.context().log().debug("the last writes of a copy get their checksums again: " + e);
    }
    if (isBroken) {
      storage.files().checksums().discardUnreadable(label.id());
    }
  }

  /** Answers a primary on another node, until the stream or the link ends. */
  void serve(ByteChannel stream) throws InterruptedException {
    Executor executor = storage.context().executor();
    executor.execute(() -> closeWithLink(stream));
    Map<String, Object> greeting =
        Map.of(
            "branch",
            label.branch(),
            "generation",
            label.generation(),
            "checksums",
            checked != null);
    Connection.ofPrimary(stream, new Served(), executor)
        .serve(_ -> Wire.send(stream, greeting), _ -> false);
  }

  private void closeWithLink(ByteChannel stream) {
    try {
      link.awaitClosed();
    } catch (InterruptedException e) {
      link.close("the component is unloading");
    }
    Wire.close(stream);
  }

  private final class Served implements Session {
    @Override
    public long sizeBytes() {
      return label.sizeBytes();
    }

    @Override
    public Reply execute(Request request) throws IOException, InterruptedException {
      Reply reply = disk().execute(request);
      if (reply.error() == Reply.LOST) {
        throw new IOException(link.whyClosed());
      }
      return reply;
    }

    @Override
    public boolean isOpen() {
      return link.isOpen();
    }

    @Override
    public void close(boolean hasLeft) {
      link.close("the connection was lost");
    }
  }
}
