/**
 * How the API reaches entities and lists them.
 *
 * <p>Every request to an entity has a time limit. A request to a moving entity is repeated, which
 * is safe because all requests here are idempotent. The failure tells the caller whether the entity
 * did not answer or the journal is unreachable. An answer may be stale as soon as it is given.
 */
@NullMarked
package io.mycelium.node.api.entity;

import org.jspecify.annotations.NullMarked;
