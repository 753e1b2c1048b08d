/** The protocol by which nodes exchange their signed checkpoints of the event log. */
@NullMarked
package io.mycelium.actors.checkpoint;

import org.jspecify.annotations.NullMarked;
