/**
 * Capabilities: named abilities of a node's machine that tasks and residents can require.
 *
 * <p>Each node probes its own and runs a {@link io.mycelium.actors.capability.CapabilityExchange},
 * which asks every other node once, and sends a change to all. The answers fill the node's {@link
 * io.mycelium.actors.capability.CapabilityBoard}, which placement reads. Nothing is stored. A card
 * has no room for them.
 */
@NullMarked
package io.mycelium.actors.capability;

import org.jspecify.annotations.NullMarked;
