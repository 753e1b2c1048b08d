/**
 * The secrets of components.
 *
 * <p>The event log holds each value encrypted with AES-256-GCM, behind the digest of the fleet key.
 * The key is in no event. The node that stores the first secret makes it, and each node that sees a
 * digest for which it has no key fetches the key from another node over mutual TLS.
 */
@NullMarked
package io.mycelium.node.secret;

import org.jspecify.annotations.NullMarked;
