/** The node's side of the facilities {@code audit()}, {@code endpoints()} and {@code tasks()}. */
@NullMarked
package io.mycelium.node.context;

import org.jspecify.annotations.NullMarked;
