/** Detects the capabilities of a node's machine. */
@NullMarked
package io.mycelium.node.capability;

import org.jspecify.annotations.NullMarked;
