/** Measures the event log, and what a long history costs. */
@NullMarked
package io.mycelium.benchmarks.journal;

import org.jspecify.annotations.NullMarked;
