package io.mycelium.distribution.cache;

import io.mycelium.distribution.Digest;
import java.time.Instant;
import java.util.Optional;

/**
 * One bundle in the cache.
 *
 * @param root the Merkle root of the content
 * @param name component and version, for display
 * @param contentBytes the length of the whole content
 * @param complete whether all of it is here
 * @param pinned whether it must not be removed
 * @param cleanupAt when it may be removed, if that was decided
 * @param since when it arrived
 * @param lastUsed when its last use began or, if that is over, ended
 */
public record Holding(
    Digest root,
    String name,
    long contentBytes,
    boolean complete,
    boolean pinned,
    Optional<Instant> cleanupAt,
    Instant since,
    Instant lastUsed) {
  /**
   * Returns a copy whose size includes the bundle's unpacked trees, since evicting the bundle
   * deletes them too.
   */
  Holding plus(long treeBytes) {
    return new Holding(
        root, name, contentBytes + treeBytes, complete, pinned, cleanupAt, since, lastUsed);
  }
}
