package io.mycelium.distribution;

import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Merkle tree of RFC 9162 section 2.1 over an append-only list. Leaves are hashed with the
 * prefix byte 0 and nodes with 1, so that neither can pass for the other. A tree shares all
 * complete subtrees with its successor, so adding a leaf is cheap however long the list is, and the
 * roots of shorter lists stay available.
 */
public final class MerkleTree {
  /** The empty tree; its root is the digest of no bytes. */
  public static final MerkleTree EMPTY = new MerkleTree(0, List.of());

  static final byte LEAF = 0;
  static final byte NODE = 1;

  static final byte[] NOTHING = {};

  private final long size;
  // INVARIANT: one subtree for each 1 in the binary form of size, the largest first.
  private final List<Subtree> subtrees;

  /**
   * A complete subtree; a leaf has no children. The digest is kept as bytes, which cost less than
   * text.
   */
  private static final class Subtree {
    private final byte[] digest;
    private final long size;
    private final @Nullable Subtree left;
    private final @Nullable Subtree right;

    private Subtree(byte[] digest, long size, @Nullable Subtree left, @Nullable Subtree right) {
      this.digest = digest;
      this.size = size;
      this.left = left;
      this.right = right;
    }

    static Subtree of(Subtree left, Subtree right) {
      return new Subtree(
          hash(NODE, left.digest, right.digest), left.size + right.size, left, right);
    }

    /** The complete subtree of {@code wanted} leaves that begins at the leaf {@code from}. */
    Subtree part(long from, long wanted) {
      if (size == wanted || left == null || right == null) {
        return this;
      }
      return from < left.size ? left.part(from, wanted) : right.part(from - left.size, wanted);
    }
  }

  private MerkleTree(long size, List<Subtree> subtrees) {
    this.size = size;
    this.subtrees = subtrees;
  }

  /** The root over a list of leaves. */
  public static Digest root(List<byte[]> leaves) {
    if (leaves.isEmpty()) {
      return EMPTY.root();
    }
    MessageDigest sha256 = Digest.sha256();
    List<byte[]> level = new ArrayList<>(leaves.size());
    leaves.forEach(leaf -> level.add(hash(sha256, LEAF, leaf, NOTHING)));
    // Builds the RFC's tree bottom-up: neighbours are paired, and an unpaired node moves up.
    while (level.size() > 1) {
      int pairs = level.size() / 2;
      for (int i = 0; i < pairs; i++) {
        level.set(i, hash(sha256, NODE, level.get(2 * i), level.get(2 * i + 1)));
      }
      if (level.size() % 2 == 1) {
        level.set(pairs, level.getLast());
      }
      level.subList(Math.ceilDiv(level.size(), 2), level.size()).clear();
    }
    return Digest.ofRaw(level.getFirst());
  }

  /** The number of leaves. */
  public long size() {
    return size;
  }

  /** The tree with one more leaf. */
  public MerkleTree plus(byte[] leaf) {
    return plusHashed(leafHash(leaf));
  }

  /** The hash that stands for a leaf in the tree. */
  public static byte[] leafHash(byte[] leaf) {
    return hash(LEAF, leaf, NOTHING);
  }

  /** The tree with one more leaf, given as its {@link #leafHash}, which must not be modified. */
  public MerkleTree plusHashed(byte[] leafHash) {
    List<Subtree> next = new ArrayList<>(subtrees);
    Subtree right = new Subtree(leafHash, 1, null, null);
    for (long rest = size; (rest & 1) == 1; rest >>= 1) {
      right = Subtree.of(next.removeLast(), right);
    }
    next.add(right);
    return new MerkleTree(size + 1, List.copyOf(next));
  }

  /** The Merkle root of the whole list. */
  public Digest root() {
    return rootAt(size);
  }

  /** The Merkle root that the list had with this many leaves. */
  public Digest rootAt(long earlier) {
    require(earlier >= 0 && earlier <= size, "%d leaves of %d", earlier, size);
    return earlier == 0 ? Digest.of(new byte[0]) : Digest.ofRaw(range(0, earlier));
  }

  /**
   * The digests that lead from a leaf to the root: RFC 9162 section 2.1.3.1.
   *
   * @param index of the leaf, from 0
   */
  public List<Digest> inclusionProof(long index) {
    require(index >= 0 && index < size, "leaf %d of %d", index, size);
    List<Digest> path = new ArrayList<>();
    long from = 0;
    long to = size;
    while (to - from > 1) {
      long middle = from + split(to - from);
      if (index < middle) {
        path.add(Digest.ofRaw(range(middle, to)));
        to = middle;
      } else {
        path.add(Digest.ofRaw(range(from, middle)));
        from = middle;
      }
    }
    return List.copyOf(path.reversed());
  }

  /**
   * The digests that show that the list only grew since it had so many leaves: RFC 9162 section
   * 2.1.4.1. Empty if it did not grow.
   *
   * @param earlier from 1 to the size
   */
  public List<Digest> consistencyProof(long earlier) {
    require(earlier > 0 && earlier <= size, "%d leaves of %d", earlier, size);
    List<Digest> path = new ArrayList<>();
    long from = 0;
    long to = size;
    while (earlier != to) {
      long middle = from + split(to - from);
      if (earlier <= middle) {
        path.add(Digest.ofRaw(range(middle, to)));
        to = middle;
      } else {
        path.add(Digest.ofRaw(range(from, middle)));
        from = middle;
      }
    }
    // The verifier knows the earlier root, so it is left out where it is a subtree itself.
    if (from != 0) {
      path.add(Digest.ofRaw(range(from, to)));
    }
    return List.copyOf(path.reversed());
  }

  /** The digest over leaves that begin and end where the RFC cuts a list. */
  private byte[] range(long from, long to) {
    long length = to - from;
    if (Long.bitCount(length) == 1) {
      long start = 0;
      for (Subtree subtree : subtrees) {
        if (from < start + subtree.size) {
          return subtree.part(from - start, length).digest;
        }
        start += subtree.size;
      }
    }
    long middle = from + split(length);
    return hash(NODE, range(from, middle), range(middle, to));
  }

  /** The largest power of two that is smaller than a length over 1. */
  static long split(long length) {
    return Long.highestOneBit(length - 1);
  }

  static Digest leafOf(byte[] leaf) {
    return Digest.ofRaw(hash(LEAF, leaf, NOTHING));
  }

  static Digest nodeOf(Digest left, Digest right) {
    return Digest.ofRaw(hash(NODE, left.bytes(), right.bytes()));
  }

  private static void require(boolean possible, String what, long value, long size) {
    if (!possible) {
      throw new IllegalArgumentException(
          "there are not " + what.formatted(value, size) + " in this tree");
    }
  }

  private static byte[] hash(byte domain, byte[] left, byte[] right) {
    return hash(Digest.sha256(), domain, left, right);
  }

  static byte[] hash(MessageDigest sha256, byte domain, byte[] left, byte[] right) {
    sha256.update(domain);
    sha256.update(left);
    sha256.update(right);
    return sha256.digest();
  }
}
