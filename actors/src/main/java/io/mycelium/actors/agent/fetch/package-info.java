/**
 * The node agent's fetches of bundles. Work on one bundle runs in the order of its commands, off
 * the actor threads.
 */
@NullMarked
package io.mycelium.actors.agent.fetch;

import org.jspecify.annotations.NullMarked;
