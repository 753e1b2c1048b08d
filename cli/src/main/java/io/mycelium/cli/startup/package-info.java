/** Makes the start-up cache by running a temporary fleet. The benchmarks use the same fleet. */
@NullMarked
package io.mycelium.cli.startup;

import org.jspecify.annotations.NullMarked;
