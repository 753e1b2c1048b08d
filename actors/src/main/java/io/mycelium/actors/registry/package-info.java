/**
 * This node's own copy of the release log.
 *
 * <p>{@link io.mycelium.actors.registry.ComponentRegistry} answers queries about releases from
 * memory. {@link io.mycelium.actors.registry.ReleaseReader} keeps it up to date by reading from the
 * log's entity, periodically and when a spore announces a newer head. The node does not trust that
 * entity: it verifies each statement against the root key that it was installed with. A log that
 * fails verification, or that differs from the known one, changes nothing and is reported.
 */
@NullMarked
package io.mycelium.actors.registry;

import org.jspecify.annotations.NullMarked;
