/**
 * The node's side of messages, streams and HTTP exchanges of components.
 *
 * <p>A {@code Link} carries chunks, over a connection or in memory. The first chunk names the
 * component, the kind and the stream. The receiving {@code StreamExchange} answers with an empty
 * chunk and queues the link at the component's listener, or answers with the reason for a refusal.
 */
@NullMarked
package io.mycelium.runtime.stream;

import org.jspecify.annotations.NullMarked;
