package io.mycelium.runtime.leak;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Finds the references that keep the class loaders of slots alive. */
@FunctionalInterface
public interface LeakPaths {
  /** A search that is never made. */
  LeakPaths NONE =
      loaders ->
          CompletableFuture.completedFuture(
              new Answer.NoDump("heap dumps are disabled on this node"));

  /**
   * Searches for the holders of these loaders, by their numbers. Never fails or blocks; an
   * immediate answer says why there was no search.
   */
  CompletableFuture<Answer> find(List<Long> loaders);

  /** The result of a search. */
  sealed interface Answer {
    /**
     * The heap was searched.
     *
     * @param byLoader the paths; a loader without one is not held any more
     */
    record Paths(Map<Long, String> byLoader) implements Answer {}

    /**
     * The heap was not searched.
     *
     * @param reason a human-readable explanation
     */
    record NoDump(String reason) implements Answer {}
  }
}
