/**
 * A linearizable key-value store with locks, replicated by Apache Ratis.
 *
 * <p>{@code RaftCoordinator} turns operations and service calls into a {@code Command}, which
 * {@code GroupClient} sends to the leader. Reads go through the log like writes. Each member
 * applies the log to its {@code CoordinationState}, which remembers the outcomes of recent writes,
 * so that a client may send a write again.
 *
 * <p>The {@code Roster} in the fleet's key-value store holds a record for each candidate, and the
 * charter, which names the group and its founders. The charter is written conditionally, so only
 * one group forms. After that the Raft log decides who is a member, and the leader changes the
 * members one at a time by {@code MembershipDecisions}.
 *
 * <p>A member's id is created with its data directory ({@code MemberFiles}). A node that lost its
 * data therefore joins as a new member, and {@code RecipientCheck} keeps it from answering for the
 * old one.
 *
 * <p>Damaged and restored files are never run. The node takes a new id, and reports how much {@code
 * StoredState} can read from them, so that a recovery continues with the copy that has the most.
 */
@NullMarked
package io.mycelium.consensus.raft;

import org.jspecify.annotations.NullMarked;
