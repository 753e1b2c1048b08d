/**
 * Runs k3s beside a node, or attaches the node to a Kubernetes cluster.
 *
 * <p>{@link io.mycelium.node.kubernetes.K3sRuntime} checks periodically: it keeps k3s running, asks
 * the API server whether it is ready, and makes the Node object's cordon follow the node's drain.
 * The result is the capability {@code kubernetes}, and the kubeconfig that components get.
 *
 * <p>Dedicated sclerotia are servers. The one that wins a conditional write of the cluster's record
 * starts the cluster. Once its API is ready, it stores the join token and the administrator's
 * kubeconfig as secrets, and then its address in the record. All other nodes wait for that address.
 */
@NullMarked
package io.mycelium.node.kubernetes;

import org.jspecify.annotations.NullMarked;
