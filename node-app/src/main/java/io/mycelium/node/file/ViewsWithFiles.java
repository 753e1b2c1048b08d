package io.mycelium.node.file;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetViews;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.StoredFile;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Views of the fleet that also ask the nodes which files they have. */
public record ViewsWithFiles(FleetViews views, FileStore store, Executor blocking)
    implements FleetViews {
  @Override
  public FleetView current() {
    return views.current();
  }

  @Override
  public Subscription subscribe(Runnable changed) {
    return views.subscribe(changed);
  }

  @Override
  public CompletionStage<Map<NodeId, Long>> holders(List<StoredFile> files) {
    return CompletableFuture.supplyAsync(() -> store.holders(files), blocking);
  }
}
