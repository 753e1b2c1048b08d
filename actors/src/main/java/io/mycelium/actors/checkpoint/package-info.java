/** How nodes hand each other their signed checkpoints of the event log. */
@NullMarked
package io.mycelium.actors.checkpoint;

import org.jspecify.annotations.NullMarked;
