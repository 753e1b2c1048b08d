package io.mycelium.audit.proof;

import io.mycelium.distribution.MerkleRange;
import java.time.Instant;
import java.util.List;

/**
 * The end of a range of the feed.
 *
 * @param subtrees those of the tree up to its last event
 * @param latest the latest time of an event up to there
 */
record SealedRange(EventName last, List<MerkleRange.Subtree> subtrees, Instant latest) {
  /** A new tree that holds the subtrees. */
  MerkleRange tree() {
    MerkleRange tree = new MerkleRange(0);
    subtrees.forEach(tree::add);
    return tree;
  }
}
