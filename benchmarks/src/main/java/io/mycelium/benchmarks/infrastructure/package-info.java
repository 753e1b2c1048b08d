/** Measures virtual machines, volumes and overlay networks. */
@NullMarked
package io.mycelium.benchmarks.infrastructure;

import org.jspecify.annotations.NullMarked;
