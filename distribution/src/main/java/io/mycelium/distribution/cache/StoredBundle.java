package io.mycelium.distribution.cache;

import io.mycelium.api.ComponentId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The facts about a cached bundle that eviction depends on.
 *
 * @param holding the bundle's state on disk
 * @param releases the releases that have its content; none if its manifest can't be read
 * @param loaded whether a slot uses the bundle, or is about to
 * @param fetching whether the bundle is being downloaded
 * @param copies the other holders of the bundle, if known
 * @param extents the extents of its files that other bundles may share
 */
record StoredBundle(
    Holding holding,
    List<ContentRelease> releases,
    boolean loaded,
    boolean fetching,
    Optional<Copies.Holders> copies,
    List<Extent> extents) {
  /** The components that the bundle belongs to. */
  Set<ComponentId> components() {
    return ContentRelease.components(releases);
  }
}
