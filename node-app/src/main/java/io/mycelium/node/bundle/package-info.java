/**
 * The bundles of a node: its cache, its downloads, and on a member the data plane and the healing
 * of copies.
 */
@NullMarked
package io.mycelium.node.bundle;

import org.jspecify.annotations.NullMarked;
