/**
 * The control messages of peer-to-peer transfer: finding nodes that hold a bundle, issuing tickets
 * for the data plane, and recording what peers delivered.
 */
@NullMarked
package io.mycelium.actors.agent.peer;

import org.jspecify.annotations.NullMarked;
