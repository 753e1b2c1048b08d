/** Tests of the order in which tasks wait. */
@NullMarked
package io.mycelium.actors.queue;

import org.jspecify.annotations.NullMarked;
