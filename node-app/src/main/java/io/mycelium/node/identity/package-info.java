/**
 * The fleet directory and who belongs to a fleet: its certificate authority, API tokens, locks and
 * revoked nodes.
 */
@NullMarked
package io.mycelium.node.identity;

import org.jspecify.annotations.NullMarked;
