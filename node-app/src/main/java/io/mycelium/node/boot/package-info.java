/**
 * Turns a process into a node. {@code BootstrapAgent} joins the cluster, or starts a worker. On a
 * member, {@code LiveNode} then starts the parts in this order, and reports READY:
 *
 * <ol>
 *   <li>The live settings are read, and {@code NodeFeatures} keeps the lease and opens the agent's
 *       folders, the data plane and the gateway.
 *   <li>The shard regions start, and then the agent.
 *   <li>{@code MemberApi} starts the features that have routes, and listens.
 *   <li>The node gets its incarnation, and waits for its own card and for the release log.
 * </ol>
 *
 * <p>A member closes its HTTP server first, then its features, and signs a last checkpoint.
 *
 * <p>A feature's wiring class lies in the feature's package, unless that would form a cycle. It
 * builds its objects from a {@code NodeContext} and from the features before it, and holds no
 * policy.
 */
@NullMarked
package io.mycelium.node.boot;

import org.jspecify.annotations.NullMarked;
