/**
 * The node agent: one tree of local actors in each JVM, without a journal. The entities decide; the
 * agent carries out their commands (fetch, verify, load, run, unload, delete) and reports each
 * step. {@code NodeAgent} is the root and {@code DynamicComponentManager} takes the commands.
 *
 * <p>No class, object or exception of a component enters a message: text and bytes only.
 */
@NullMarked
package io.mycelium.actors.agent;

import org.jspecify.annotations.NullMarked;
