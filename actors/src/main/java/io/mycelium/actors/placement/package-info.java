/** Chooses the node for a task from one member's view of the fleet. */
@NullMarked
package io.mycelium.actors.placement;

import org.jspecify.annotations.NullMarked;
