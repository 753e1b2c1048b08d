/** Stores uploaded bundles, places their copies, and shows caches and downloads. */
@NullMarked
package io.mycelium.node.api.bundle;

import org.jspecify.annotations.NullMarked;
