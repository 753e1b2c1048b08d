package io.mycelium.node.bundle;

import io.mycelium.actors.agent.peer.PeerEndpoint;
import io.mycelium.actors.spore.HoldingsFilter;
import io.mycelium.api.ComponentId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.Holding;
import io.mycelium.distribution.download.Progress;
import io.mycelium.node.metrics.Latencies;
import io.mycelium.runtime.fetch.BundleUses;
import io.mycelium.runtime.fetch.Bundles;
import io.mycelium.runtime.fetch.PeerFirstBundles;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.CachedVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The bundles of a node, with an in-memory list of the complete ones. Peers query that list often,
 * and the node's card is updated after each change.
 */
public final class HeldBundles implements Bundles {
  private final ComponentDiskCache cache;
  private final PeerFirstBundles bundles;
  private final Consumer<HoldingsFilter> changed;
  private final Latencies latencies;
  private volatile Set<Digest> complete = Set.of();
  private Set<Digest> inSource = Set.of();

  /**
   * Bundles over a cache.
   *
   * @param changed receives the holdings at the start and after each change; must not block
   */
  HeldBundles(
      ComponentDiskCache cache,
      PeerFirstBundles bundles,
      Consumer<HoldingsFilter> changed,
      Latencies latencies) {
    this.cache = cache;
    this.bundles = bundles;
    this.changed = changed;
    this.latencies = latencies;
  }

  /** How much of a bundle can be shared; answers from memory. */
  PeerEndpoint.Share share(Digest root) {
    if (complete.contains(root)) {
      return PeerEndpoint.Share.WHOLE;
    }
    return cache.isOnItsWay(root) ? PeerEndpoint.Share.PART : PeerEndpoint.Share.NOTHING;
  }

  /** The complete bundles; answers from memory. */
  Set<Digest> complete() {
    return complete;
  }

  /** Offers these bundles of the machine's source folder too. */
  synchronized void inSource(Set<Digest> roots) {
    if (!roots.equals(inSource)) {
      inSource = roots;
      refresh();
    }
  }

  /** Reads the list of complete bundles from the disk, and announces it. */
  synchronized void refresh() {
    complete = onDisk();
    changed.accept(HoldingsFilter.of(complete));
  }

  /** Stops offering the bundles that another process has deleted. */
  synchronized void dropDeleted() {
    if (!onDisk().containsAll(complete)) {
      refresh();
    }
  }

  private Set<Digest> onDisk() {
    return Stream.concat(
            cache.holdings().stream().filter(Holding::complete).map(Holding::root),
            inSource.stream())
        .collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public Optional<BundleEvidence> fetch(Wanted wanted, Progress progress) {
    long start = System.nanoTime();
    Optional<BundleEvidence> evidence;
    try {
      evidence = bundles.fetch(wanted, progress);
    } catch (RuntimeException e) {
      latencies.downloaded(System.nanoTime() - start, false);
      // The fetch may have found a complete bundle corrupt.
      refresh();
      throw e;
    }
    if (evidence.isPresent()) {
      latencies.downloaded(System.nanoTime() - start, true);
      refresh();
    }
    return evidence;
  }

  @Override
  public Set<Digest> roots() {
    return bundles.roots();
  }

  @Override
  public Set<ComponentId> components() {
    return bundles.components();
  }

  @Override
  public List<CachedVersion> holdings(ComponentId component) {
    return bundles.holdings(component);
  }

  /** Fetches the damaged chunks of a bundle, which is not offered until they have arrived. */
  void repair(Digest root) {
    refresh();
    try {
      bundles.repair(root);
    } finally {
      refresh();
    }
  }

  @Override
  public BundleUses uses() {
    return bundles.uses();
  }

  @Override
  public Duration retention(Digest root) {
    return bundles.retention(root);
  }

  @Override
  public Optional<String> kept(Digest root) {
    return bundles.kept(root);
  }

  @Override
  public long remove(Digest root) {
    long freed = bundles.remove(root);
    refresh();
    return freed;
  }
}
