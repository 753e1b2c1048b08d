/**
 * A worker's side of its link: the connection and the lease, and the ports through which the node
 * agent reaches the fleet. The agent itself is the same as on a member.
 */
@NullMarked
package io.mycelium.node.worker;

import org.jspecify.annotations.NullMarked;
