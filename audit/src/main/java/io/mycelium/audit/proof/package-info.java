/**
 * Proof that the event log was not changed: checkpoints, export files and archives.
 *
 * <p>Each event of the feed is a {@link io.mycelium.audit.proof.Leaf} of one Merkle tree. Every
 * node runs a {@link io.mycelium.audit.proof.CheckpointSigner}, which follows the feed, signs the
 * root and keeps its checkpoints in its own directory. The {@link io.mycelium.audit.proof.Verifier}
 * recomputes the hash chains and the tree, of a store or of an export, and compares the roots.
 *
 * <p>An event can be left out without changing the tree. An export replaces such events by the
 * digests of their subtrees. Archiving first stores the leaves of the events that it removes, in
 * the {@link io.mycelium.audit.proof.ArchiveLog}, so that nodes need no archive file to sign.
 *
 * <p>Sealing copies a whole range into a file, and records the tree's subtrees at its end in the
 * {@link io.mycelium.audit.proof.SealLog}. A node continues the tree from there.
 *
 * <p>{@code docs/reference/event-log.md#checkpoints} and {@code
 * docs/reference/event-log.md#export-files} specify the bytes.
 */
@NullMarked
package io.mycelium.audit.proof;

import org.jspecify.annotations.NullMarked;
