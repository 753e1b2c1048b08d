package io.mycelium.distribution.cache;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.Digest;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Computes and carries out eviction plans. Runs under the cache's lock. */
final class Evictor {
  private static final Logger LOG = LoggerFactory.getLogger(Evictor.class);

  private final CacheDirectory directory;
  private final Inventory inventory;
  private final RetentionPorts keeping;
  private final InstantSource clock;
  private final CacheCounters counters;

  Evictor(CacheDirectory directory, Inventory inventory, CachePorts ports, CacheCounters counters) {
    this.directory = directory;
    this.inventory = inventory;
    this.keeping = ports.keeping();
    this.clock = ports.clock();
    this.counters = counters;
  }

  /** Computes the eviction plan without deleting anything. */
  CachePlan plan(EvictionPlanner.Need need, Predicate<Digest> fetching) throws IOException {
    List<StoredBundle> known = inventory.stored(keeping, fetching);
    return plan(known, need, treesToDrop(known, need));
  }

  private CachePlan plan(List<StoredBundle> known, EvictionPlanner.Need need, List<Digest> trees) {
    long freed = trees.stream().mapToLong(inventory.trees()::unusedBytes).sum();
    return EvictionPlanner.plan(known, keeping.rules(), need.less(freed), clock.instant());
  }

  private List<Digest> treesToDrop(List<StoredBundle> known, EvictionPlanner.Need need) {
    return EvictionPlanner.treesToDrop(
        known, inventory.trees()::unusedBytes, keeping.rules(), need, clock.instant());
  }

  /**
   * Whether one of these components has a byte budget, which can evict bundles even when there is
   * room.
   */
  boolean hasBudget(Set<ComponentId> components) {
    return components.stream()
        .anyMatch(id -> keeping.rules().of(id).maxBytes() != RetentionPolicy.UNLIMITED);
  }

  /** Why the rules keep a bundle beyond its retention. */
  Optional<CachePlan.Line> keptByRules(Digest root) throws IOException {
    return EvictionPlanner.keptByRules(
        root, inventory.stored(keeping, each -> false), keeping.rules(), clock.instant());
  }

  /** Deletes the plan's bundles one after the other, each atomically. */
  private void carryOut(CachePlan plan, List<StoredBundle> known, List<Extent> here)
      throws IOException {
    for (CachePlan.Line line : plan.deletions()) {
      Holding holding = line.holding();
      long freed = inventory.bytesOnlyOf(holding.root(), here);
      directory.bundle(holding.root()).delete();
      inventory.remove(holding.root());
      counters.evicted(freed);
      LOG.info(
          "evicted {}, {} bytes are free: {}, {}",
          holding.name(),
          freed,
          line.reason(),
          line.why());
      known.stream()
          .filter(stored -> stored.holding().root().equals(holding.root()))
          .findFirst()
          .ifPresent(
              stored ->
                  keeping
                      .evicted()
                      .accept(eviction(stored, freed, line.reason() + ": " + line.why())));
    }
  }

  /** Evicts bundles and unused trees if that frees enough room, and returns the plan. */
  CachePlan makeRoom(EvictionPlanner.Need need, Predicate<Digest> fetching) throws IOException {
    List<StoredBundle> known = inventory.stored(keeping, fetching);
    List<Digest> trees = treesToDrop(known, need);
    CachePlan plan = plan(known, need, trees);
    for (Digest root : trees) {
      inventory.trees().dropUnused(root);
    }
    carryOut(plan, known, need.here());
    return plan;
  }

  static Eviction eviction(StoredBundle stored, long freedBytes, String why) {
    Holding holding = stored.holding();
    return new Eviction(
        holding.root(), holding.name(), stored.releases(), holding.complete(), freedBytes, why);
  }
}
