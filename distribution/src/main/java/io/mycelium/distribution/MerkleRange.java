package io.mycelium.distribution;

import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive leaves of a {@link MerkleTree}, kept as the digests of their largest complete
 * subtrees. It needs logarithmic memory, and gives no proofs. Not thread-safe.
 */
public final class MerkleRange {
  /** The highest level of a subtree. */
  public static final int MAX_LEVEL = 61;

  private final MessageDigest sha256 = Digest.sha256();
  private final List<Subtree> subtrees = new ArrayList<>();
  private final long start;
  private long end;

  /** A complete subtree of {@code 2^level} leaves. */
  public record Subtree(int level, byte[] digest) {
    /** The number of its leaves. */
    public long size() {
      return 1L << level;
    }
  }

  /** An empty range that follows {@code start} leaves. */
  public MerkleRange(long start) {
    this.start = start;
    this.end = start;
  }

  /** Appends a leaf. */
  public void addLeaf(byte[] leaf) {
    add(new Subtree(0, MerkleTree.hash(sha256, MerkleTree.LEAF, leaf, MerkleTree.NOTHING)));
  }

  /** Whether a subtree of this level can begin at the end of the range. */
  public boolean fits(int level) {
    return level >= 0
        && level <= MAX_LEVEL
        && Long.numberOfTrailingZeros(end) >= level
        && end <= 1L << MAX_LEVEL;
  }

  /** Appends a subtree, which must {@link #fits fit}. */
  public void add(Subtree next) {
    if (!fits(next.level())) {
      throw new IllegalArgumentException(
          "a subtree of level %d can't follow %d leaves".formatted(next.level(), end));
    }
    Subtree right = next;
    while ((end >> right.level() & 1) == 1
        && !subtrees.isEmpty()
        && subtrees.getLast().level() == right.level()) {
      right = new Subtree(right.level() + 1, parent(subtrees.removeLast(), right.digest()));
    }
    subtrees.add(right);
    end += next.size();
  }

  /** The number of leaves up to the end of the range. */
  public long end() {
    return end;
  }

  /** The subtrees that make up the range, from left to right. */
  public List<Subtree> subtrees() {
    return List.copyOf(subtrees);
  }

  /** The root of the tree; only a range that begins with the first leaf has one. */
  public Digest root() {
    if (start != 0) {
      throw new IllegalStateException("the range begins at leaf " + start);
    }
    if (subtrees.isEmpty()) {
      return MerkleTree.EMPTY.root();
    }
    byte[] root = subtrees.getLast().digest();
    for (int i = subtrees.size() - 2; i >= 0; i--) {
      root = parent(subtrees.get(i), root);
    }
    return Digest.ofRaw(root);
  }

  private byte[] parent(Subtree left, byte[] right) {
    return MerkleTree.hash(sha256, MerkleTree.NODE, left.digest(), right);
  }
}
