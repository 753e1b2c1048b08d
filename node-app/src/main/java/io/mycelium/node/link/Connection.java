package io.mycelium.node.link;

import io.mycelium.distribution.peer.Wire;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Frames on a wire, each after its length. One thread reads, and any may close. */
public final class Connection implements AutoCloseable {
  /** The largest frame, which is also the largest message between members. */
  static final int MAX_FRAME_BYTES = 2 << 20;

  /** Room for one pong, so that a queued pong does not send the next to the queue too. */
  private static final int IDLE_BYTES = 100;

  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  private final Wire wire;
  private final LongSupplier nanos;
  private final Lock writing = new ReentrantLock();

  /** The bytes since the last {@link #writeIfIdle}; guarded by {@link #writing}. */
  private long writtenBytes;

  private volatile long heardNanos;
  private volatile long gapNanos;
  private volatile @Nullable Thread writer;
  private volatile boolean closed;

  /** Takes over a wire; {@code nanos} is a monotonic clock. */
  public Connection(Wire wire, LongSupplier nanos) {
    this.wire = wire;
    this.nanos = nanos;
    this.heardNanos = nanos.getAsLong();
  }

  /** The next frame that this version knows. */
  public Frame read() throws IOException {
    while (true) {
      int length = readFully(Integer.BYTES).getInt(0);
      if (length < 0 || length > MAX_FRAME_BYTES) {
        throw new IOException(
            "a frame has %d bytes, the limit is %d".formatted(length, MAX_FRAME_BYTES));
      }
      try {
        return LinkCodec.read(readFully(length).array(), Frame.class);
      } catch (IllegalArgumentException e) {
        LOG.debug("skipped a frame: {}", e.getMessage());
      }
    }
  }

  private ByteBuffer readFully(int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining()) {
      if (wire.read(bytes) < 0) {
        throw new EOFException("the connection is closed");
      }
      long now = nanos.getAsLong();
      gapNanos = Math.max(gapNanos, now - heardNanos);
      heardNanos = now;
    }
    return bytes;
  }

  /** Sends a frame of the handshake, before {@link #drain}. */
  public void write(Frame frame) throws IOException {
    write(List.of(LinkCodec.write(frame)));
  }

  private void write(List<byte[]> frames) throws IOException {
    ByteBuffer bytes =
        ByteBuffer.allocate(frames.stream().mapToInt(frame -> Integer.BYTES + frame.length).sum());
    frames.forEach(frame -> bytes.putInt(frame.length).put(frame));
    writing.lock();
    try {
      writtenBytes += bytes.capacity();
      wire.write(bytes.flip());
    } finally {
      writing.unlock();
    }
  }

  /**
   * Sends a small frame from the calling thread, which spares the writer a wake-up. Returns false
   * without sending if other frames are being written, or were since the last call: they may have
   * filled the socket's buffer.
   */
  public boolean writeIfIdle(Frame frame) throws IOException {
    if (!writing.tryLock()) {
      return false;
    }
    try {
      boolean idle = writtenBytes <= IDLE_BYTES;
      writtenBytes = 0;
      if (idle) {
        write(frame);
      }
      return idle;
    } finally {
      writing.unlock();
    }
  }

  /** Ends the handshake, and sends the frames of the outbox until the connection is closed. */
  public void drain(Outbox outbox) {
    heardNanos = nanos.getAsLong();
    gapNanos = 0;
    writer =
        Thread.startVirtualThread(
            () -> {
              try {
                while (!closed) {
                  write(outbox.take());
                }
              } catch (IOException | InterruptedException e) {
                close();
              }
            });
    if (closed) {
      close();
    }
  }

  /** Whether the handshake has ended. */
  public boolean isDraining() {
    return writer != null;
  }

  /**
   * Whether no byte has been read for this long, now or earlier. Frames that have waited through a
   * pause of this process are stale, since the other end has moved on.
   */
  public boolean wasSilent(Duration limit) {
    return Math.max(gapNanos, nanos.getAsLong() - heardNanos) > limit.toNanos();
  }

  @Override
  public void close() {
    closed = true;
    Thread running = writer;
    if (running != null) {
      running.interrupt();
    }
    try {
      wire.close();
    } catch (IOException e) {
      LOG.debug("closing a link: {}", e.toString());
    }
  }
}
