/**
 * The baselines that benchmarks compare with: Felix and PF4J. Each is found with {@code
 * ServiceLoader}.
 */
@NullMarked
package io.mycelium.benchmarks.baseline;

import org.jspecify.annotations.NullMarked;
