/** The processors that attempts wait for and reserve on a node. */
@NullMarked
package io.mycelium.actors.queue;

import org.jspecify.annotations.NullMarked;
