/** Measures downloading, verifying and revoking releases. */
@NullMarked
package io.mycelium.benchmarks.release;

import org.jspecify.annotations.NullMarked;
