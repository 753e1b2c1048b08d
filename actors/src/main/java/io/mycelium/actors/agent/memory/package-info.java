/**
 * Keeps the loaded components of a node within its memory limits: delays loads that do not fit and
 * chooses idle slots to evict.
 */
@NullMarked
package io.mycelium.actors.agent.memory;

import org.jspecify.annotations.NullMarked;
