/** Carries an API request that concerns one node from the node that received it to that node. */
@NullMarked
package io.mycelium.actors.relay;

import org.jspecify.annotations.NullMarked;
