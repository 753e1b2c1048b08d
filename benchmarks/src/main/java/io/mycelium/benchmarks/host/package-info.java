/**
 * Measures {@code ComponentHost} beside PF4J and Felix. Each measurement runs in a JVM of its own,
 * which has no flags and only an application's class path, and prints its samples as lines.
 */
@NullMarked
package io.mycelium.benchmarks.host;

import org.jspecify.annotations.NullMarked;
