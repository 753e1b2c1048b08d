/**
 * The entity of a node, which records its kind, its current incarnation and its instances.
 *
 * <p>A process of the node sends {@code Start} and acts only under the incarnation in the reply.
 * Instances register once; the entity notifies each of a restart or loss, and again after each of
 * its own recoveries. {@code Lost} for an outdated incarnation changes nothing but is recorded, and
 * so is a change of kind under an outdated term.
 */
@NullMarked
package io.mycelium.actors.node;

import org.jspecify.annotations.NullMarked;
