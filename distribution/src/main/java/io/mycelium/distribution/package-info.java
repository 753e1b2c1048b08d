/**
 * The primitives that all of distribution shares: digests, Merkle trees, sets of chunks and durable
 * files.
 */
@NullMarked
package io.mycelium.distribution;

import org.jspecify.annotations.NullMarked;
