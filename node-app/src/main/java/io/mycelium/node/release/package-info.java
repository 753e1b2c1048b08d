/** A node's reading of the release log, and the witnesses that it requires. */
@NullMarked
package io.mycelium.node.release;

import org.jspecify.annotations.NullMarked;
