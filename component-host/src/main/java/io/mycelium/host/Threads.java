package io.mycelium.host;

import io.mycelium.host.HostException.Reason;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The host's threads, and the waits of its callers. */
final class Threads {
  /** Runs each task on a virtual thread of its own. */
  static final Executor EACH = task -> own(Thread.ofVirtual(), "component-host", task).start();

  private Threads() {}

  /** Makes daemon threads. */
  static ThreadFactory platform(String name) {
    return task -> own(Thread.ofPlatform().daemon(), name, task);
  }

  /** A thread that inherits nothing from its maker, which may be a component's. */
  static Thread own(Thread.Builder kind, String name, Runnable task) {
    Thread thread = kind.name(name).inheritInheritableThreadLocals(false).unstarted(task);
    thread.setContextClassLoader(Threads.class.getClassLoader());
    return thread;
  }

  /** Waits for work of another thread, and throws its failure with the caller's stack. */
  static <T> T await(CompletableFuture<T> work, Duration limit, Object what) {
    try {
      return work.get(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      String message = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
      throw cause instanceof HostException known
          ? new HostException(known.reason(), message, known)
          : new IllegalStateException(message, cause);
    } catch (TimeoutException e) {
      throw new HostException(
          Reason.TIMEOUT,
          "%s is not ready after %s, and the work goes on: ask again, check the sources, or raise acquireTimeout"
              .formatted(what, limit),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HostException(
          Reason.INTERRUPTED, "the wait for %s was interrupted".formatted(what), e);
    }
  }

  /** Waits for work that has limits of its own. */
  static <T> T await(CompletableFuture<T> work, Object what) {
    return await(work, Duration.ofNanos(Long.MAX_VALUE), what);
  }
}
