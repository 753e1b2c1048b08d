package io.mycelium.node.boot;

import io.mycelium.actors.agent.peer.SporeCopies;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.task.FleetView;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.cache.ContentRelease;
import io.mycelium.distribution.cache.Copies;
import io.mycelium.distribution.cache.Eviction;
import io.mycelium.node.api.actors.CacheOrders;
import java.time.Duration;

/** Wires the disk cache to what other nodes hold and to the instances that use its bundles. */
final class CacheWiring implements AutoCloseable {
  /** How often other nodes are asked for their bundles, where their cards do not tell enough. */
  private static final Duration INVENTORIES_EVERY = Duration.ofSeconds(30);

  private final NodeContext context;

  private final NodeCache cache;

  CacheWiring(NodeContext context, Copies copies) {
    this.context = context;
    ComponentRegistry registry = context.registry();
    this.cache =
        new NodeCache(
            context.folders().cache(), context.settings().cache(), registry::releases, copies);
  }

  /** The copies on other members, which a member asks for from now on. */
  static Copies copiesOnMembers(NodeContext context) {
    SporeCopies copies =
        new SporeCopies(
            context.node(),
            context.spores()::current,
            context.reach(),
            context.registry()::isWithdrawn,
            context.peers()::inventoryOf);
    context.repeat(INVENTORIES_EVERY, INVENTORIES_EVERY, copies::ask);
    return copies;
  }

  /** The bundles on disk. */
  NodeCache cache() {
    return cache;
  }

  /** Starts the scrubber and the reports of evictions. */
  void start(HeldBundles bundles) {
    cache.onEviction(eviction -> context.blocking().execute(() -> report(bundles, eviction)));
    cache.scrub(bundles::repair);
    context.blocking().execute(bundles::refresh);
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
