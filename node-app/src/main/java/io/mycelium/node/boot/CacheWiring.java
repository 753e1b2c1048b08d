package io.mycelium.node.boot;

import io.mycelium.actors.agent.peer.PeerEndpoints;
import io.mycelium.actors.agent.peer.SporeCopies;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.task.FleetView;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.cache.ContentRelease;
import io.mycelium.distribution.cache.Eviction;
import io.mycelium.node.api.actors.CacheOrders;
import java.time.Duration;

/** Wires the disk cache to what other nodes hold and to the instances that use its bundles. */
final class CacheWiring implements AutoCloseable {
  /** How often other nodes are asked for their bundles, where their cards do not tell enough. */
  private static final Duration INVENTORIES_EVERY = Duration.ofSeconds(30);

  private final NodeContext context;
  private final SporeCopies copies;
  private final NodeCache cache;

  CacheWiring(NodeContext context, PeerEndpoints peers) {
    this.context = context;
    ComponentRegistry registry = context.registry();
    this.copies =
        new SporeCopies(
            context.node(),
            context.spores()::current,
            context.reach(),
            registry::isWithdrawn,
            peers::inventoryOf);
    this.cache =
        new NodeCache(
            context.folders().cache(), context.settings().cache(), registry::releases, copies);
  }

  /** The bundles on disk. */
  NodeCache cache() {
    return cache;
  }

  /** Starts the scrubber, the inventories and the reports of evictions. */
  void start(HeldBundles bundles) {
    cache.onEviction(eviction -> context.blocking().execute(() -> report(bundles, eviction)));
    cache.scrub(bundles::repair);
    context.blocking().execute(bundles::refresh);
    context.repeat(INVENTORIES_EVERY, INVENTORIES_EVERY, copies::ask);
  }

  /** Updates the card of this node and tells the instances that had the bundle. */
  private void report(HeldBundles bundles, Eviction eviction) {
    bundles.refresh();
    if (eviction.complete()) {
      for (ContentRelease release : eviction.releases()) {
        context
            .instances()
            .tell(
                release.component(),
                new AgentReport.Removed(
                    release.version(), eviction.root(), eviction.freedBytes(), eviction.why()));
      }
    }
  }

  /** The cache as the API shows it. */
  CacheOrders api() {
    return new CacheOrders(
        context.node(),
        cache.disk(),
        cache.usage(),
        component ->
            context
                .registry()
                .resolve(component, VersionRange.ANY)
                .map(FleetView.ReleaseFacts::contentBytes));
  }

  @Override
  public void close() {
    cache.close();
  }
}
