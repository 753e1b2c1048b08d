/**
 * Turns a process into a node. {@code BootstrapAgent} joins the cluster, and {@code LiveNode}
 * starts the features, the entities and the HTTP API, and reports READY.
 *
 * <p>Each feature has one wiring class that builds its objects from a {@code NodeContext} and from
 * the features before it; {@code NodeFeatures} opens, starts and closes them in order. Wiring holds
 * no policy.
 */
@NullMarked
package io.mycelium.node.boot;

import org.jspecify.annotations.NullMarked;
