/**
 * The {@code ComponentContext} of a slot. It tracks every thread, timer, listener and file that a
 * component acquires, so that an unload can release them.
 */
@NullMarked
package io.mycelium.runtime.context;

import org.jspecify.annotations.NullMarked;
