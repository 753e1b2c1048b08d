/** Replays traces of uses against eviction policies. */
@NullMarked
package io.mycelium.benchmarks.eviction;

import org.jspecify.annotations.NullMarked;
