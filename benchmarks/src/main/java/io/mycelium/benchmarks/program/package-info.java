/** Measures programs, images, pipelines and services. */
@NullMarked
package io.mycelium.benchmarks.program;

import org.jspecify.annotations.NullMarked;
