/**
 * Chooses the idle slots to evict from memory. {@link
 * io.mycelium.runtime.memory.ComponentMemoryManager} compares usage with the limits and picks idle
 * slots in the order of {@link io.mycelium.runtime.memory.LRUTracker}. This package only decides:
 * the caller checks each choice again and unloads the slot.
 *
 * <p>INVARIANT: a slot in use is never chosen. If all are in use, placement is refused instead.
 */
@NullMarked
package io.mycelium.runtime.memory;

import org.jspecify.annotations.NullMarked;
