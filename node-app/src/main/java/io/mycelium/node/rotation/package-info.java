/**
 * A node's part in the replacement of the fleet's keys: its steps, and the routes that ask for
 * them.
 */
@NullMarked
package io.mycelium.node.rotation;

import org.jspecify.annotations.NullMarked;
