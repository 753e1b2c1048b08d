/** The order in which tasks wait, and the processors that they reserve on a node. */
@NullMarked
package io.mycelium.actors.queue;

import org.jspecify.annotations.NullMarked;
