/**
 * The tier {@code process} on the side of the node: each slot runs in a child JVM. {@code
 * ProcessTier} starts the child and {@code ProcessSlot} exchanges frames with it. {@code PortHost}
 * and {@code ServiceHost} serve the calls of the child, and {@code RemoteOffers} holds the services
 * that it offers.
 *
 * <p>Everything that a child sends is bounded and checked, and a child that breaks the protocol is
 * ended.
 */
@NullMarked
package io.mycelium.runtime.process.host;

import org.jspecify.annotations.NullMarked;
