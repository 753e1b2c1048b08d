/** The options, samples and result rows that all benchmarks share. */
@NullMarked
package io.mycelium.benchmarks.measure;

import org.jspecify.annotations.NullMarked;
