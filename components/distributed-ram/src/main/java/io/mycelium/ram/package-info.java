/**
 * Replicates memory regions in epochs.
 *
 * <p>{@code MemoryReplicationEngine} implements the service. A {@code SourceRegion} asks its {@code
 * DirtyPageTracker} for changed pages and adds them to the backlog of each {@code ReplicaLink}. A
 * link sends its backlog in passes while the writer runs, until its {@code
 * AdaptiveThrottlingController} finds the rest small enough. The rest is copied to a buffer in the
 * writer's pause, and sent with a commit.
 *
 * <p>A {@code ParallelTransferSystem} is one session of several streams, each of which carries a
 * fixed share of the pages; {@code Wire} has the frames. A new session starts from nothing and
 * sends every page again.
 *
 * <p>On the other node, a {@code ReplicaSession} collects pages in a staging file. {@code
 * ReplicaStore} commits them by replacing the {@code EpochRecord}, and then copies them into the
 * region. Whoever next reads a record whose copy was cut short repeats the copy.
 */
@NullMarked
package io.mycelium.ram;

import org.jspecify.annotations.NullMarked;
