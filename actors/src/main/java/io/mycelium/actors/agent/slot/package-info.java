/**
 * The slots of a node: which are held, which isolation tier each gets, and how a verified bundle
 * becomes a loaded component.
 */
@NullMarked
package io.mycelium.actors.agent.slot;

import org.jspecify.annotations.NullMarked;
