package io.mycelium.actors.agent;

import io.mycelium.api.ComponentId;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Calls the instances whose bundles a node found on its disk when it started, until each has
 * spoken. Nobody else wakes them: they may be told of the start while their shard is still
 * elsewhere, and sleep after it has come home. Without them nothing would ever remove those files.
 */
final class StartupReconciler {
  /** How often they are called. */
  static final Duration EVERY = Duration.ofSeconds(5);

  private final Supplier<CompletableFuture<Set<ComponentId>>> disk;
  private final Consumer<? super ComponentId> call;
  private CompletableFuture<Set<ComponentId>> found;

  /**
   * A roll call.
   *
   * @param disk looks of which components there are bundles
   * @param call tells an instance that there are some of it
   */
  StartupReconciler(
      Supplier<CompletableFuture<Set<ComponentId>>> disk, Consumer<? super ComponentId> call) {
    this.disk = disk;
    this.call = call;
    this.found = disk.get();
  }

  /**
   * Calls those that are missing.
   *
   * @param present who has spoken since the start
   * @return whether it is over: all have
   */
  boolean call(Set<ComponentId> present) {
    if (found.isCompletedExceptionally()) {
      found = disk.get();
    }
    if (!found.isDone() || found.isCompletedExceptionally()) {
      return false;
    }
    Set<ComponentId> all = found.join();
    all.stream().filter(component -> !present.contains(component)).forEach(call);
    return present.containsAll(all);
  }
}
