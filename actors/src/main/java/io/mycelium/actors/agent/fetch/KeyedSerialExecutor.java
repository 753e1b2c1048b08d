package io.mycelium.actors.agent.fetch;

import io.mycelium.distribution.Digest;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs blocking work, for each bundle in the order of submission. A bundle is thus not fetched
 * while it is being removed, and the latest change of its retention wins. Only one thread may
 * submit work.
 */
public final class KeyedSerialExecutor {
  private final Executor blocking;
  private final Map<Digest, CompletableFuture<?>> last = new ConcurrentHashMap<>();

  public KeyedSerialExecutor(Executor blocking) {
    this.blocking = blocking;
  }

  /** Runs work on one bundle after all that was ordered for it before, however that ended. */
  public <T> CompletableFuture<T> run(Digest root, Supplier<T> work) {
    CompletableFuture<?> before = last.get(root);
    CompletableFuture<T> next =
        before == null
            ? CompletableFuture.supplyAsync(work, blocking)
            : before.handleAsync((result, failure) -> work.get(), blocking);
    last.put(root, next);
    return next.whenComplete((result, failure) -> last.remove(root, next));
  }

  /** Runs work that concerns no bundle. */
  public <T> CompletableFuture<T> run(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, blocking);
  }

  /** The cause of a failure of submitted work. */
  public static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}
