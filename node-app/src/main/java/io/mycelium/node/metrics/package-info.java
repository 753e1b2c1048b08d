/** The metrics of a node and of its components. */
@NullMarked
package io.mycelium.node.metrics;

import org.jspecify.annotations.NullMarked;
