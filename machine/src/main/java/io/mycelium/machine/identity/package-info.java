/**
 * The fleet directory and the fleet's membership: certificate authority, API tokens, locks and
 * revoked nodes.
 */
@NullMarked
package io.mycelium.machine.identity;

import org.jspecify.annotations.NullMarked;
