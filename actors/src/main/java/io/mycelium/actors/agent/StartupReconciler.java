package io.mycelium.actors.agent;

import io.mycelium.api.ComponentId;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Wakes the instances whose bundles a node found on its disk at startup, until each has sent a
 * command. Nothing else wakes them: they may learn of the start while their shard is on another
 * node, and stay passivated after it has moved back. Only they order the removal of those files.
 */
final class StartupReconciler {
  /** How often the instances are woken. */
  static final Duration EVERY = Duration.ofSeconds(5);

  private final Supplier<CompletableFuture<Set<ComponentId>>> disk;
  private final Consumer<? super ComponentId> call;
  private CompletableFuture<Set<ComponentId>> found;

  /**
   * Creates the reconciler.
   *
   * @param disk lists the components that have bundles on disk
   * @param call tells an instance that the disk has bundles of its component
   */
  StartupReconciler(
      Supplier<CompletableFuture<Set<ComponentId>>> disk, Consumer<? super ComponentId> call) {
    this.disk = disk;
    this.call = call;
    this.found = disk.get();
  }

  /**
   * Wakes the instances that have sent no command yet.
   *
   * @param present the components whose instances have sent a command since the start
   * @return whether all have, so that no further call is needed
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
