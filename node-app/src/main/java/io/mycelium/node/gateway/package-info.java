/**
 * A member's side of the workers: their sessions, their requests and their further channels.
 *
 * <p>A worker is trusted for its own node only. {@link io.mycelium.node.gateway.WorkerRequests}
 * lists what it may send, and builds each message anew with the node that its certificate proves.
 */
@NullMarked
package io.mycelium.node.gateway;

import org.jspecify.annotations.NullMarked;
