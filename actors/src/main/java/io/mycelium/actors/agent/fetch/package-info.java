/**
 * Brings a bundle to the local disk: from the cache, else from peers, else from trusted sources.
 * Work on one bundle runs in the order of its commands, off the actor threads.
 */
@NullMarked
package io.mycelium.actors.agent.fetch;

import org.jspecify.annotations.NullMarked;
