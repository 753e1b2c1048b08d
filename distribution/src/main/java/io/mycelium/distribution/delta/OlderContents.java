package io.mycelium.distribution.delta;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Older contents on this node. One thread reads them at a time; any thread may close them. */
final class OlderContents implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OlderContents.class);

  private final List<OlderContent> contents;
  private volatile boolean closed;

  OlderContents(List<OlderContent> contents) {
    this.contents = List.copyOf(contents);
  }

  /** A search of one content. */
  @FunctionalInterface
  interface Look {
    /**
     * Searches at most {@code maxBytes} of the content.
     *
     * @param goesOn asked before each piece; false ends it
     * @return how many bytes were looked at
     */
    long at(int number, ContentReader content, long maxBytes, BooleanSupplier goesOn)
        throws IOException;
  }

  /**
   * Searches the contents in order; closing them ends the search.
   *
   * @param nanos a monotonic clock in nanoseconds
   * @return completes when the search has ended
   */
  CompletableFuture<Void> look(Look look, long maxBytes, Duration maxTime, LongSupplier nanos) {
    // Disk reads block a virtual thread's carrier, and the search is CPU-intensive.
    return CompletableFuture.runAsync(
        () -> lookThrough(look, maxBytes, maxTime, nanos),
        task -> Thread.ofPlatform().daemon().name("delta-search").start(task));
  }

  private void lookThrough(Look look, long maxBytes, Duration maxTime, LongSupplier nanos) {
    long begun = nanos.getAsLong();
    long left = maxBytes;
    for (int i = 0; i < contents.size() && left > 0 && !closed; i++) {
      int number = i;
      try {
        left -=
            look.at(
                number,
                (target, position) -> read(number, target, position),
                Math.min(left, contentBytes(number)),
                () -> nanos.getAsLong() - begun < maxTime.toNanos());
      } catch (IOException e) {
        LOG.info("an older content is not used to its end: {}", e.toString());
      }
    }
  }

  boolean isEmpty() {
    return contents.isEmpty();
  }

  long contentBytes(int number) {
    return contents.get(number).contentBytes();
  }

  /** Fills the buffer from one content, which may have changed since it was searched. */
  void read(int number, ByteBuffer target, long position) throws IOException {
    synchronized (contents) {
      if (closed) {
        throw new IOException("the older bundles are already closed");
      }
      contents.get(number).read(target, position);
    }
  }

  @Override
  public void close() {
    synchronized (contents) {
      closed = true;
      contents.forEach(OlderContent::close);
    }
  }
}
