/**
 * Which events leave the journal once they are sealed, and how readers go on without them.
 *
 * <p>{@link io.mycelium.audit.retention.Retained} sorts the types of entities. One that ends is
 * removed whole. One that lives on is trimmed: it keeps its first event, and its state at the last
 * sealed event as its base. All others keep their events.
 */
@NullMarked
package io.mycelium.audit.retention;

import org.jspecify.annotations.NullMarked;
