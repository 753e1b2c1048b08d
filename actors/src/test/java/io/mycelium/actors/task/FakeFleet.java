package io.mycelium.actors.task;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetViews;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.file.StoredFile;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

/** A view of the fleet that changes when it is told to. */
final class FakeFleet implements FleetViews {
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile FleetView view;
  final CompletableFuture<Map<NodeId, Long>> holders = new CompletableFuture<>();

  FakeFleet(FleetView view) {
    this.view = view;
  }

  void set(FleetView next) {
    view = next;
    listeners.forEach(Runnable::run);
  }

  @Override
  public FleetView current() {
    return view;
  }

  @Override
  public CompletionStage<Map<NodeId, Long>> holders(List<StoredFile> files) {
    return holders;
  }

  @Override
  public Subscription subscribe(Runnable changed) {
    listeners.add(changed);
    return () -> listeners.remove(changed);
  }
}
