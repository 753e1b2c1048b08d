/** Measures how many tasks and items a fleet runs in a second. */
@NullMarked
package io.mycelium.benchmarks.throughput;

import org.jspecify.annotations.NullMarked;
