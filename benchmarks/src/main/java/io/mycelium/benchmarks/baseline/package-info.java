/**
 * The baselines that benchmarks compare with: Felix, PF4J and Caffeine. Each is found with {@code
 * ServiceLoader}.
 */
@NullMarked
package io.mycelium.benchmarks.baseline;

import org.jspecify.annotations.NullMarked;
