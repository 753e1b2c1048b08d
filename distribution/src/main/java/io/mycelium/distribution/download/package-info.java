/**
 * Downloads a bundle into the cache, from peers first and from trusted sources for the rest. {@code
 * Transfer} drives the pure scheduler of the package {@code swarm} and gives its effects to one
 * {@code SourceWorker} for each source, which verifies every chunk before writing it.
 */
@NullMarked
package io.mycelium.distribution.download;

import org.jspecify.annotations.NullMarked;
