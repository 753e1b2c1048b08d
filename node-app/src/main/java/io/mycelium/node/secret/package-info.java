/**
 * The secrets of components.
 *
 * <p>The event log holds each value encrypted with AES-256-GCM, prefixed with the digest of the
 * fleet key. No event contains the key. The node that stores the first secret generates the key,
 * and a node that sees an unknown digest fetches the key from another node over mutual TLS.
 */
@NullMarked
package io.mycelium.node.secret;

import org.jspecify.annotations.NullMarked;
