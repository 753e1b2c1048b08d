/**
 * The ports of the API, implemented over entities, gossip, the release log and the journal.
 *
 * <p>Every request to an entity has a time limit. An entity that is moving is asked again, since
 * all requests here are idempotent. A missing answer is told apart from an unreachable journal, so
 * that the caller learns which it was. An answer is valid only for the moment when it was given.
 */
@NullMarked
package io.mycelium.node.api.actors;

import org.jspecify.annotations.NullMarked;
