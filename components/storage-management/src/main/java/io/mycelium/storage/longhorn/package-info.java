/**
 * The volume operations on a Longhorn cluster, through the REST API of its manager.
 *
 * <p>Longhorn keeps all state. It answers before it has acted, so an operation polls until its
 * result is visible. Each operation first reads what exists, which makes it safe to repeat.
 */
@NullMarked
package io.mycelium.storage.longhorn;

import org.jspecify.annotations.NullMarked;
