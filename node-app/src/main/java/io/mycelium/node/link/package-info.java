/**
 * The protocol between a worker and its gateway: {@link io.mycelium.node.link.Frame}s in CBOR, on a
 * channel of the member's data plane.
 *
 * <p>The worker sends {@code Hello} and gets {@code Welcome} or {@code Refused}. It then pings each
 * second, and the answers renew its lease. Frames keep their order within a session, and may be
 * lost between two. No actor reference crosses the link: the receiver puts in its own.
 */
@NullMarked
package io.mycelium.node.link;

import org.jspecify.annotations.NullMarked;
