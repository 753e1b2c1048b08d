/**
 * Builds the view of the fleet that task placement uses, from gossiped node cards, cluster
 * reachability and the release log.
 */
@NullMarked
package io.mycelium.actors.agent.view;

import org.jspecify.annotations.NullMarked;
