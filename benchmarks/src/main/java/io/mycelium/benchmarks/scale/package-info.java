/** Counts how the cost of a task grows with the number of members. */
@NullMarked
package io.mycelium.benchmarks.scale;

import org.jspecify.annotations.NullMarked;
