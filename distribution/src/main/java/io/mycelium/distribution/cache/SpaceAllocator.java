package io.mycelium.distribution.cache;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Makes room for downloads by evicting bundles, and refuses a download that still does not fit.
 * Runs under the cache's lock.
 *
 * @param downloads the running downloads, whose missing bytes are reserved
 */
record SpaceAllocator(
    Admission admission, Inventory inventory, Evictor evictor, Map<Digest, Partial> downloads) {
  /**
   * Makes room for an incoming bundle.
   *
   * @param here the extents that it shares with cached bundles, which take no room
   */
  void makeFor(ContentLayout layout, Set<ComponentId> components, List<Extent> here)
      throws IOException {
    long coming = layout.contentBytes() - here.stream().mapToLong(Extent::bytes).sum();
    String held = make(coming, components, here);
    admission.checkLimits(layout, coming, inventory.size(), inventory.usedBytes(here), held);
    admission.checkSpace(layout, coming, reservedBytes(), held);
  }

  /** Evicts bundles if that makes enough room; returns why the largest remaining ones stay. */
  private String make(long coming, Set<ComponentId> components, List<Extent> here)
      throws IOException {
    long bytes = admission.shortBytes(inventory.usedBytes(here), coming, reservedBytes());
    int bundles = admission.shortBundles(inventory.size());
    if (bytes <= 0 && bundles <= 0 && !evictor.hasBudget(components)) {
      return "";
    }
    return evictor
        .makeRoom(
            new EvictionPlanner.Need(components, coming, here, bytes, bundles),
            downloads::containsKey)
        .holders();
  }

  /** Makes room for a download that is already counted, when the disk has filled up since. */
  void makeFor(Partial partial) throws IOException {
    long missing = partial.missingBytes();
    long others = reservedBytes() - missing;
    String held = free(admission.shortOnDisk(missing, others));
    admission.checkSpace(partial.layout(), missing, others, held);
  }

  /** Room for the unpacked copy of a bundle, which counts until the result is run. */
  Runnable makeForCopy(ContentLayout layout, long copyBytes) throws IOException {
    var _ = makeWithinLimit(layout, copyBytes);
    return inventory.addCopy(copyBytes);
  }

  /** The same for a tree, which is also refused if the disk has no room for it. */
  Runnable makeForTree(ContentLayout layout, long bytes) throws IOException {
    admission.checkSpace(layout, bytes, reservedBytes(), makeWithinLimit(layout, bytes));
    return inventory.addCopy(bytes);
  }

  private String makeWithinLimit(ContentLayout layout, long copyBytes) throws IOException {
    long bytes = admission.shortBytes(inventory.usedBytes(List.of()), copyBytes, reservedBytes());
    String held = free(bytes);
    // An unpacked copy does not count towards the number of bundles.
    admission.checkLimits(layout, copyBytes, 0, inventory.usedBytes(List.of()), held);
    return held;
  }

  private String free(long bytes) throws IOException {
    return bytes <= 0
        ? ""
        : evictor
            .makeRoom(
                new EvictionPlanner.Need(Set.of(), 0, List.of(), bytes, 0), downloads::containsKey)
            .holders();
  }

  /** The eviction plan for a bundle of this size if it arrived now; 0 for no bundle. */
  CachePlan plan(Optional<ComponentId> component, long comingBytes) throws IOException {
    EvictionPlanner.Need need =
        comingBytes == 0
            ? EvictionPlanner.Need.NOTHING
            : new EvictionPlanner.Need(
                component.map(Set::of).orElse(Set.of()),
                comingBytes,
                List.of(),
                admission.shortBytes(inventory.usedBytes(List.of()), comingBytes, reservedBytes()),
                admission.shortBundles(inventory.size()));
    return evictor.plan(need, downloads::containsKey);
  }

  private long reservedBytes() {
    return downloads.values().stream().mapToLong(Partial::missingBytes).sum();
  }
}
