/**
 * The disk cache of one node's bundles.
 *
 * <p>The cache folder holds {@code lock} (held while a process uses the cache), {@code layout} (the
 * format version) and {@code bundles/<root>/}. Each bundle has {@code content}, {@code envelope}
 * (the signed manifest), {@code index} (the chunk list, with its own checksum), {@code log} (while
 * incomplete), {@code pinned} and {@code cleanup} (retention decisions), and {@code times} (arrival
 * and last use).
 *
 * <p>A download verifies a chunk's digest, then writes the chunk at its offset in a content file
 * that has its full length from the start. The crash log lists the stored chunks; data is forced to
 * disk before the log records it. After a crash only the last window is hashed again. A bundle is
 * created by a rename, completed by the deletion of its log, and removed by a rename.
 *
 * <p>Content that a new bundle shares with complete ones is not written again: {@code ChunkReuse}
 * links files and, where the file system supports it, shares chunks in place. It runs again at the
 * end of a download if other bundles were completed meanwhile. {@code ExtentCounts} counts shared
 * content only once.
 *
 * <p>{@code EvictionPlanner} chooses the bundles to evict, under the same lock that reserves space.
 * A bundle's name is removed from the disk before its files. {@link
 * io.mycelium.distribution.cache.CacheScrubber} rereads bundles and has corrupt chunks fetched
 * again; until then the bundle counts as an incomplete download.
 *
 * <p>Every limit is in {@link io.mycelium.distribution.cache.CacheLimits}; every error is a {@link
 * io.mycelium.distribution.cache.CacheException} with its reason.
 */
@NullMarked
package io.mycelium.distribution.cache;

import org.jspecify.annotations.NullMarked;
