/**
 * The benchmarks of {@code ./mycelium bench}; they are not part of the installed program.
 *
 * <p>Each benchmark starts its own fleets in its own directories, and prints rows: {@code bench,
 * metric, unit, value, baseline, ratio, limit, holds}. Values are medians of several rounds; rows
 * without a limit are informational and always pass. The two sides of a comparison are measured in
 * the same run, in interleaved rounds, so that a busy machine affects both alike.
 */
@NullMarked
package io.mycelium.benchmarks;

import org.jspecify.annotations.NullMarked;
