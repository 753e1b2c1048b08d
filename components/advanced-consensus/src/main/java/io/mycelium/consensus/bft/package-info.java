/**
 * A Byzantine fault tolerant ordering service: Jolteon, the two-chain variant of HotStuff.
 *
 * <p>In each round the leader proposes a block that extends the highest certified block. Members
 * send their votes to all members, and a quorum of votes certifies the block. A block is committed
 * when its child of the very next round is certified. If a round takes too long, a quorum of
 * timeouts ends it, and the next block must extend the highest certificate among those timeouts.
 *
 * <p>Each block header contains the digest of the {@code Ledger} after that block. A member that is
 * far behind therefore needs only a {@code Checkpoint}, and no member keeps the history of values.
 *
 * <p>An {@code Epoch} has fixed members. It ends when a quorum of committed reports names the same
 * next members; its last checkpoint proves the next epoch to any node. After a restore, a {@code
 * Restart} ends it instead.
 *
 * <p>{@code Replica} is the state machine, without I/O, threads or a clock. {@code ReplicaRunner}
 * drives it, {@code LocalMember} starts a runner for each epoch, and {@code BFTConsensusEngine}
 * serves the operations on any node.
 */
@NullMarked
package io.mycelium.consensus.bft;

import org.jspecify.annotations.NullMarked;
