/**
 * The {@code demo} command: the product's main use case, end to end on real input. Each step runs
 * commands against a fleet of four real processes, checks the result and records its measurements.
 * If a check fails, the step and the whole demo fail.
 */
@NullMarked
package io.mycelium.cli.demo;

import org.jspecify.annotations.NullMarked;
