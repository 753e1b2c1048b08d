package io.mycelium.distribution;

import java.util.Iterator;
import java.util.List;

/**
 * Verifies the proofs of a {@link MerkleTree} against its roots alone. Proofs are untrusted: one
 * that is too long, too short or wrong anywhere is refused.
 */
public final class MerkleProof {
  private MerkleProof() {}

  /**
   * Verifies an inclusion proof: RFC 9162 section 2.1.3.2.
   *
   * @param leaf the leaf
   * @param index its place, from 0
   * @param size how many leaves the list has
   * @param root the Merkle root of the list
   * @param path the proof
   */
  public static boolean includes(
      byte[] leaf, long index, long size, Digest root, List<Digest> path) {
    if (index < 0 || index >= size) {
      return false;
    }
    long place = index;
    long last = size - 1;
    Digest climbed = MerkleTree.leafOf(leaf);
    for (Digest beside : path) {
      if (last == 0) {
        return false;
      }
      if ((place & 1) == 1 || place == last) {
        climbed = MerkleTree.nodeOf(beside, climbed);
        int levels = (place & 1) == 1 ? 0 : Long.numberOfTrailingZeros(place);
        place >>= levels;
        last >>= levels;
      } else {
        climbed = MerkleTree.nodeOf(climbed, beside);
      }
      place >>= 1;
      last >>= 1;
    }
    return last == 0 && climbed.equals(root);
  }

  /**
   * Verifies a consistency proof, that a list is a prefix of a longer one: RFC 9162 section
   * 2.1.4.2.
   *
   * @param earlier how many leaves the shorter list has, at least 1
   * @param earlierRoot the Merkle root of the shorter list
   * @param size how many leaves the longer one has
   * @param root the Merkle root of the longer list
   * @param proof the proof
   */
  public static boolean continues(
      long earlier, Digest earlierRoot, long size, Digest root, List<Digest> proof) {
    if (earlier < 1 || earlier > size) {
      return false;
    }
    if (earlier == size) {
      return proof.isEmpty() && earlierRoot.equals(root);
    }
    Iterator<Digest> path = proof.iterator();
    int complete = Long.numberOfTrailingZeros(earlier);
    long place = (earlier - 1) >> complete;
    long last = (size - 1) >> complete;
    boolean isSubtree = Long.bitCount(earlier) == 1;
    if (!isSubtree && !path.hasNext()) {
      return false;
    }
    Digest before = isSubtree ? earlierRoot : path.next();
    Digest now = before;
    while (path.hasNext()) {
      Digest beside = path.next();
      if (last == 0) {
        return false;
      }
      if ((place & 1) == 1 || place == last) {
        before = MerkleTree.nodeOf(beside, before);
        now = MerkleTree.nodeOf(beside, now);
        int levels = (place & 1) == 1 ? 0 : Long.numberOfTrailingZeros(place);
        place >>= levels;
        last >>= levels;
      } else {
        now = MerkleTree.nodeOf(now, beside);
      }
      place >>= 1;
      last >>= 1;
    }
    return last == 0 && before.equals(earlierRoot) && now.equals(root);
  }
}
