package io.mycelium.distribution.cache;

import io.mycelium.distribution.Digest;
import java.util.List;

/**
 * A bundle that the cache has deleted to make room, or on request.
 *
 * @param root the Merkle root of the content
 * @param name component and version, for display
 * @param releases the releases that had this content
 * @param complete whether the bundle was complete
 * @param freedBytes the bytes that were freed
 * @param why the reason, for display
 */
public record Eviction(
    Digest root,
    String name,
    List<ContentRelease> releases,
    boolean complete,
    long freedBytes,
    String why) {
  /** Copies the list. */
  public Eviction {
    releases = List.copyOf(releases);
  }
}
