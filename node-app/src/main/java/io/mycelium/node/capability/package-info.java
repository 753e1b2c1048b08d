/** Probes what the machine of a node can do. */
@NullMarked
package io.mycelium.node.capability;

import org.jspecify.annotations.NullMarked;
