/** Measures how members and workers start, join and fail over. */
@NullMarked
package io.mycelium.benchmarks.node;

import org.jspecify.annotations.NullMarked;
