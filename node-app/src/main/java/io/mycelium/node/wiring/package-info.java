/**
 * The base of every feature's wiring: this node, its {@code NodeContext}, and its ports to the
 * agent and to other nodes.
 */
@NullMarked
package io.mycelium.node.wiring;

import org.jspecify.annotations.NullMarked;
