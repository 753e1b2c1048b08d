/**
 * The node's side of {@code identity()}.
 *
 * <p>The node's key signs only messages that begin with a domain prefix of this package and the
 * component's name. Cards, checkpoints, certificates and TLS handshakes begin differently, so a
 * component can't get those signed. TLS credentials use a separate key, which the node attests.
 */
@NullMarked
package io.mycelium.runtime.identity;

import org.jspecify.annotations.NullMarked;
