/**
 * The node's side of {@code identity()}.
 *
 * <p>The node's key signs only messages that begin with a domain of this package and the
 * component's name. Cards, checkpoints, certificates and TLS handshakes begin otherwise, so none of
 * them can be obtained here. TLS credentials use a separate key, which the node attests.
 */
@NullMarked
package io.mycelium.runtime.identity;

import org.jspecify.annotations.NullMarked;
