/**
 * The node's side of the facilities whose calls carry only values.
 *
 * <p>A port has no callbacks and no overloaded methods, and throws only unchecked exceptions. The
 * slot's threads pull incoming data, so the node never holds an object of a component, and one
 * generic frame carries every call from the process tier.
 */
@NullMarked
package io.mycelium.runtime.port;

import org.jspecify.annotations.NullMarked;
