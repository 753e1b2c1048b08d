package io.mycelium.runtime.stream;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A link whose calls have deadlines. Any failure closes it. */
public final class TimedLink implements AutoCloseable {
  private static final Duration FINISH_LIMIT = Duration.ofSeconds(10);
  private static final Duration MAX_TIMEOUT = Duration.ofDays(3650);

  private final Link link;
  private final LongSupplier nanos;
  private final Set<TimedLink> open;
  private final Side reads = new Side();
  private final Side writes = new Side();
  private volatile @Nullable Duration exceeded;

  private record Deadline(long atNanos, Duration timeout) {}

  private static final class Side {
    final ReentrantLock lock = new ReentrantLock();
    final AtomicReference<@Nullable Deadline> deadline = new AtomicReference<>();
  }

  private interface Call {
    Optional<byte[]> run() throws IOException;
  }

  TimedLink(Link link, LongSupplier nanos, Set<TimedLink> open) {
    this.link = link;
    this.nanos = nanos;
    this.open = open;
  }

  /** The next chunk; empty once the other end has finished. */
  public Optional<byte[]> read(Duration timeout) throws IOException {
    return within(reads, timeout, link::read);
  }

  /** Sends a chunk. */
  public void write(byte[] chunk, Duration timeout) throws IOException {
    var _ =
        within(
            writes,
            timeout,
            () -> {
              link.write(chunk);
              return Optional.empty();
            });
  }

  /** Tells the other end that no chunk follows; does nothing while a write is blocked. */
  void finish() throws IOException {
    if (!writes.lock.isLocked()) {
      var _ =
          within(
              writes,
              FINISH_LIMIT,
              () -> {
                link.finish();
                return Optional.empty();
              });
    }
  }

  private Optional<byte[]> within(Side side, Duration timeout, Call call) throws IOException {
    Duration limit = timeout.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : timeout;
    side.lock.lock();
    try {
      side.deadline.set(after(limit));
      return call.run();
    } catch (IOException e) {
      close();
      Duration after = exceeded;
      throw after == null ? e : new IOException("timed out after " + after, e);
    } finally {
      side.deadline.set(null);
      side.lock.unlock();
    }
  }

  private Deadline after(Duration timeout) {
    return new Deadline(nanos.getAsLong() + timeout.toNanos(), timeout);
  }

  /** Gives a waiting read its whole timeout again. */
  void restartReadTimeout() {
    var _ = reads.deadline.updateAndGet(old -> old == null ? null : after(old.timeout()));
  }

  void closeIfOverdue() {
    for (Side side : List.of(reads, writes)) {
      Deadline deadline = side.deadline.get();
      if (deadline != null && nanos.getAsLong() - deadline.atNanos() > 0) {
        exceeded = deadline.timeout();
        close();
      }
    }
  }

  @Override
  public void close() {
    open.remove(this);
    link.close();
  }
}
