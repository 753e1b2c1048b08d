package io.mycelium.runtime.context;

import io.mycelium.runtime.port.StreamPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** A stream of a port as a channel. Any failure closes it. */
final class SlotStream implements ByteChannel {
  private final StreamPort port;
  private final long handle;
  private final Duration timeout;
  private final Object reading = new Object();
  private final Object writing = new Object();
  private final AtomicBoolean open = new AtomicBoolean(true);
  private ByteBuffer unread = ByteBuffer.allocate(0);

  SlotStream(StreamPort port, long handle, Duration timeout) {
    this.port = port;
    this.handle = handle;
    this.timeout = timeout;
  }

  /** Makes a call of a port, with its failures as {@link IOException}. */
  static <T> T call(Supplier<T> call) throws IOException {
    try {
      return call.get();
    } catch (UncheckedIOException | IllegalStateException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw new ClosedByInterruptException();
      }
      throw e instanceof UncheckedIOException failed ? failed.getCause() : new IOException(e);
    }
  }

  /** Closes a stream or a listener, also from an interrupted thread. */
  static void close(StreamPort port, long handle, boolean finished) {
    boolean interrupted = Thread.interrupted();
    try {
      port.close(handle, finished);
    } catch (UncheckedIOException | IllegalStateException theUnloadClosesIt) {
      return;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  Optional<byte[]> readChunk(Duration limit) throws IOException {
    return whileOpen(() -> port.read(handle, limit));
  }

  void writeChunk(byte[] chunk) throws IOException {
    var _ =
        whileOpen(
            () -> {
              port.write(handle, chunk, timeout);
              return chunk;
            });
  }

  /** Writes a message. Its sender holds no channel, so a closed one is a lost connection. */
  void writeMessage(byte[] message) throws IOException {
    try {
      writeChunk(message);
    } catch (ClosedChannelException e) {
      throw e instanceof ClosedByInterruptException
          ? e
          : new IOException("the connection is closed; send the message again", e);
    }
  }

  private <T> T whileOpen(Supplier<T> call) throws IOException {
    if (!isOpen()) {
      throw new ClosedChannelException();
    }
    try {
      return call(call);
    } catch (IOException e) {
      abort();
      throw e;
    }
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    synchronized (reading) {
      while (!unread.hasRemaining() && target.hasRemaining()) {
        Optional<byte[]> chunk = readChunk(timeout);
        if (chunk.isEmpty()) {
          return -1;
        }
        unread = ByteBuffer.wrap(chunk.get());
      }
      int count = Math.min(unread.remaining(), target.remaining());
      target.put(unread.slice(unread.position(), count));
      unread.position(unread.position() + count);
      return count;
    }
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    synchronized (writing) {
      int count = source.remaining();
      while (source.hasRemaining()) {
        byte[] chunk = new byte[Math.min(source.remaining(), StreamPort.MAX_CHUNK_BYTES)];
        source.get(chunk);
        writeChunk(chunk);
      }
      return count;
    }
  }

  @Override
  public boolean isOpen() {
    return open.get();
  }

  @Override
  public void close() {
    end(true);
  }

  /** Closes it so that the other end sees a failure. */
  void abort() {
    end(false);
  }

  private void end(boolean finished) {
    if (open.compareAndSet(true, false)) {
      close(port, handle, finished);
    }
  }
}
