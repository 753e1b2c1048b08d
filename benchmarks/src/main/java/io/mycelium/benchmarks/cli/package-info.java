/** Registers the {@code bench} commands with the program. */
@NullMarked
package io.mycelium.benchmarks.cli;

import org.jspecify.annotations.NullMarked;
