/** Measures loading, leasing, calling and unloading components. */
@NullMarked
package io.mycelium.benchmarks.component;

import org.jspecify.annotations.NullMarked;
