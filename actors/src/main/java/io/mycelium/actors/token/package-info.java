/**
 * The hashes of the API's tokens, as one entity of the fleet.
 *
 * <p>Each machine has a copy, which answers requests and can be edited while no node runs. A node
 * sends {@code Merge} with the tokens and revocations of its copy and gets the fleet's list back. A
 * revoked hash is remembered, so a stale copy or a restored backup never brings a token back.
 */
@NullMarked
package io.mycelium.actors.token;

import org.jspecify.annotations.NullMarked;
