/**
 * The types that all isolation tiers share. A {@code Tier} turns a {@code LoadRequest} into a
 * {@code LoadedSlot}, which runs an {@code AttemptSpec} to an {@code AttemptResult}, and unloads
 * with an {@code UnloadOutcome}. The tiers are in the packages {@code layer}, {@code process},
 * {@code wasm} and {@code exec}.
 *
 * <p>INVARIANT: no object of a component leaves this module. Exceptions are rendered to text where
 * they are caught, results are bytes, and listeners of the component are held through wrappers that
 * release them at unload.
 */
@NullMarked
package io.mycelium.runtime;

import org.jspecify.annotations.NullMarked;
