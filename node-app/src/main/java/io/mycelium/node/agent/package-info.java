/**
 * The node agent with its runtime, assembled in the same way on members and workers. A worker's
 * archive lacks the jars of the cluster, the journal and the HTTP server, so this package must not
 * load their classes.
 */
@NullMarked
package io.mycelium.node.agent;

import org.jspecify.annotations.NullMarked;
