/**
 * The state, events and rules of an instance, which is one component on one node or in one host.
 *
 * <p>The rules are pure: each takes the {@link io.mycelium.runtime.lifecycle.PendingEvents} of one
 * decision and adds to them. A node's {@code ComponentActor} stores those events and has its agent
 * carry them out; a {@code ComponentHost} keeps them in memory and carries them out itself.
 *
 * <p>INVARIANT: nodes store these records and send them to each other, so their names and fields
 * are a format.
 */
@NullMarked
package io.mycelium.runtime.lifecycle;

import org.jspecify.annotations.NullMarked;
