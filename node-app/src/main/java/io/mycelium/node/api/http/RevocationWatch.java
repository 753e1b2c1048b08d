package io.mycelium.node.api.http;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes the connection of a long request, such as a stream, once its token or login has ended. */
final class RevocationWatch {
  private static final Logger LOG = LoggerFactory.getLogger(RevocationWatch.class);
  private static final Duration EVERY = Duration.ofSeconds(1);

  private final Request request;
  private final BooleanSupplier valid;
  private Scheduler.@Nullable Task next;

  private RevocationWatch(Request request, BooleanSupplier valid) {
    this.request = request;
    this.valid = valid;
  }

  /** Asks {@code valid} every second until the request is complete. */
  static void start(Request request, BooleanSupplier valid) {
    RevocationWatch watch = new RevocationWatch(request, valid);
    watch.schedule();
    Request.addCompletionListener(request, _ -> watch.stop());
  }

  private synchronized void schedule() {
    next = request.getComponents().getScheduler().schedule(this::check, EVERY);
  }

  private synchronized void stop() {
    if (next != null) {
      next.cancel();
      next = null;
    }
  }

  private void check() {
    // Closed outside the lock, since closing completes the request.
    revokedConnection().ifPresent(EndPoint::close);
  }

  /** Synchronized with {@link #stop}, after which Jetty recycles the request. */
  private synchronized Optional<EndPoint> revokedConnection() {
    if (next == null) {
      return Optional.empty();
    }
    try {
      if (!valid.getAsBoolean()) {
        return Optional.of(request.getConnectionMetaData().getConnection().getEndPoint());
      }
    } catch (RuntimeException e) {
      LOG.debug("the tokens can't be read now", e);
    }
    schedule();
    return Optional.empty();
  }
}
