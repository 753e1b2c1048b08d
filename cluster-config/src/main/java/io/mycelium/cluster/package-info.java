/**
 * The cluster setup: node identity (certificates), transport (mutual TLS), shard allocation (home
 * and rendezvous shards), and failure detection (immediate for a proven death, through the
 * split-brain resolver for an unresponsive node).
 *
 * <p>This package does not depend on the actors. A member is identified by the cluster role {@code
 * node-<node id>}. A port tells which nodes are sclerotia, because a node's kind is fleet state and
 * never a cluster role.
 */
@NullMarked
package io.mycelium.cluster;

import org.jspecify.annotations.NullMarked;
