package io.mycelium.node.link;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.atomic.AtomicLong;

/** The encoded frames that wait for a connection's writer, up to a number of bytes. Thread-safe. */
public final class Outbox {
  private static final int MAX_BYTES = 32 << 20;

  /** Small frames share a write, up to the size of a TLS record. */
  private static final int BATCH_BYTES = 16 << 10;

  private final BlockingDeque<byte[]> frames = new LinkedBlockingDeque<>();
  private final AtomicLong bytes = new AtomicLong();

  /** Queues a frame; false if there is no room for it. */
  public boolean add(byte[] frame) {
    if (frame.length > Connection.MAX_FRAME_BYTES || bytes.get() + frame.length > MAX_BYTES) {
      return false;
    }
    bytes.addAndGet(frame.length);
    frames.addLast(frame);
    return true;
  }

  /** Queues a small frame before all others, so that a backlog does not cost the lease. */
  public void addFirst(byte[] frame) {
    if (bytes.get() < 2L * MAX_BYTES) {
      bytes.addAndGet(frame.length);
      frames.addFirst(frame);
    }
  }

  /** Whether no frame waits. */
  public boolean isEmpty() {
    return frames.isEmpty();
  }

  /** Waits for the next frames. For one thread at a time. */
  List<byte[]> take() throws InterruptedException {
    List<byte[]> batch = new ArrayList<>();
    int size = 0;
    for (byte[] frame = frames.takeFirst();
        frame != null;
        frame = size < BATCH_BYTES ? frames.pollFirst() : null) {
      batch.add(frame);
      size += frame.length;
    }
    bytes.addAndGet(-size);
    return batch;
  }
}
