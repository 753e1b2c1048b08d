/**
 * Passes the connections on a service's port to its replicas.
 *
 * <p>The entity of a service sends each member a table of the healthy replicas. {@code
 * ServicePorts} keeps the last one, listens, and reports the number of connections and the replicas
 * in use. No connection needs the entity or the journal while the table has a replica.
 *
 * <p>A {@code ClientConnection} gets its replica from the service's {@code Balancer}. {@code
 * ReplicaLinks} reaches a replica of another node through a channel of the data plane, at whose
 * other end {@code LocalReplicas} makes the connection on loopback. All I/O blocks on virtual
 * threads.
 *
 * <p>The tables also answer the polls of Prometheus ({@code PrometheusTargets}) and of a reverse
 * proxy ({@code ProxyRoutes}).
 */
@NullMarked
package io.mycelium.node.address;

import org.jspecify.annotations.NullMarked;
