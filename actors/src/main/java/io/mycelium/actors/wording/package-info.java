/**
 * The only place that reads a decision out of our own sentences.
 *
 * <p>New code sets a code or a flag where a failure arises. {@link
 * io.mycelium.actors.wording.ReleasedWording} reads the texts of releases that had no such field,
 * and {@link io.mycelium.actors.wording.StoredCode} lists the codes that stand inside stored texts.
 */
@NullMarked
package io.mycelium.actors.wording;

import org.jspecify.annotations.NullMarked;
