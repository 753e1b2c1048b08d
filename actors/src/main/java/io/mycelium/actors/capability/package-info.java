/**
 * Capabilities: named abilities of a node's machine that tasks and residents can require.
 *
 * <p>Each node probes its own and runs a {@link io.mycelium.actors.capability.CapabilityExchange},
 * which queries every other node once and broadcasts changes. The replies fill the node's {@link
 * io.mycelium.actors.capability.CapabilityBoard}, which placement reads. Capabilities are not
 * persisted, and do not fit on the node card.
 */
@NullMarked
package io.mycelium.actors.capability;

import org.jspecify.annotations.NullMarked;
