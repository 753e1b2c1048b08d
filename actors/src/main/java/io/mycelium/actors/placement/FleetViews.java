package io.mycelium.actors.placement;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.file.StoredFile;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The port through which tasks see the fleet. */
public interface FleetViews {
  /** The current view; cheap, never blocks. */
  FleetView current();

  /**
   * Calls back on any thread after the view has changed, at most about once a second, until closed.
   */
  Subscription subscribe(Runnable changed);

  /** Asks how many bytes of these files each node has. */
  default CompletionStage<Map<NodeId, Long>> holders(List<StoredFile> files) {
    return CompletableFuture.completedFuture(Map.of());
  }

  /** A subscription, which ends when it is closed. */
  @FunctionalInterface
  interface Subscription extends AutoCloseable {
    @Override
    void close();
  }
}
