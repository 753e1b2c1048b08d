/**
 * Frees the journal of sealed events, and answers audit queries with and without them.
 *
 * <p>Sealing has two steps. {@link io.mycelium.audit.proof.LogSealer} copies the oldest range of
 * the feed into a file, all of it. Some minutes later, {@link
 * io.mycelium.audit.sealing.SealedRemoval} removes those of its events that the running fleet does
 * not need. So the fleet never reads a sealed file, and an audit reads each range from one place.
 */
@NullMarked
package io.mycelium.audit.sealing;

import org.jspecify.annotations.NullMarked;
