/**
 * The release log: the ordered, signed statements that determine which releases a fleet may run.
 * With a {@link io.mycelium.distribution.release.ReleaseStatement}, the fleet's root delegates
 * component names to publisher keys, and publishers publish and yank. A {@link
 * io.mycelium.distribution.release.ReleaseLog} accepts only statements whose authority derives from
 * its root, gives each an index, and is identified by a tree head. It is a pure value: the same
 * statements in the same order give the same log on every node.
 *
 * <p>A log holds only the outline of each statement in memory. The signed bytes are in a {@link
 * io.mycelium.distribution.release.StatementKeeper}. The root may sign the digest of the outlines,
 * which lets a {@link io.mycelium.distribution.release.SummaryReader} skip the statements.
 *
 * <p>A node needs only the id of the root key to verify a log from an untrusted source: {@link
 * io.mycelium.distribution.release.ReleaseLog#replay}. {@code docs/reference/release-statements.md}
 * is the specification.
 */
@NullMarked
package io.mycelium.distribution.release;

import org.jspecify.annotations.NullMarked;
