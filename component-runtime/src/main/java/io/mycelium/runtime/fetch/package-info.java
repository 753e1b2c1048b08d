/**
 * Brings a bundle to the local disk: from the cache, else from peers, else from trusted sources.
 */
@NullMarked
package io.mycelium.runtime.fetch;

import org.jspecify.annotations.NullMarked;
