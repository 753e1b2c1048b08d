package io.mycelium.runtime.stream;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/** One end of a link within a JVM. Each direction buffers a bounded number of chunks. */
public final class MemoryLink implements Link {
  private static final int MAX_CHUNKS = 16;

  private final Direction in;
  private final Direction out;

  private MemoryLink(Direction in, Direction out) {
    this.in = in;
    this.out = out;
  }

  /** Two ends that are connected to each other. */
  public static List<Link> pair() {
    Direction one = new Direction();
    Direction other = new Direction();
    return List.of(new MemoryLink(one, other), new MemoryLink(other, one));
  }

  @Override
  public Optional<byte[]> read() throws IOException {
    return in.take();
  }

  @Override
  public void write(byte[] chunk) throws IOException {
    out.put(chunk);
  }

  @Override
  public void finish() {
    out.end(true);
  }

  @Override
  public void close() {
    in.end(false);
    out.end(false);
  }

  private static final class Direction {
    private final Queue<byte[]> chunks = new ArrayDeque<>();
    private boolean ended;
    private boolean finished;

    synchronized Optional<byte[]> take() throws IOException {
      awaitUntil(() -> !chunks.isEmpty());
      if (chunks.isEmpty() && !finished) {
        throw new IOException("the connection is closed");
      }
      notifyAll();
      return Optional.ofNullable(chunks.poll());
    }

    synchronized void put(byte[] chunk) throws IOException {
      awaitUntil(() -> chunks.size() < MAX_CHUNKS);
      if (ended) {
        throw new IOException("the connection is closed");
      }
      chunks.add(chunk);
      notifyAll();
    }

    synchronized void end(boolean orderly) {
      finished |= orderly && !ended;
      ended = true;
      notifyAll();
    }

    private synchronized void awaitUntil(BooleanSupplier ready) throws InterruptedIOException {
      try {
        while (!ended && !ready.getAsBoolean()) {
          wait();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted");
      }
    }
  }
}
