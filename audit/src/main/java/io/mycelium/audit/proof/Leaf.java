package io.mycelium.audit.proof;

import io.mycelium.distribution.Digest;
import io.mycelium.persistence.StoredRow;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * One event as a leaf of the Merkle tree over the feed.
 *
 * @param index its index in the feed
 * @param digest the SHA-256 of its envelope
 * @param row the event; null if it was archived and only its leaf is at hand
 */
record Leaf(long index, byte[] digest, @Nullable StoredRow row) {
  /** The length of {@link #bytes}. */
  static final int BYTES = Long.BYTES + Digest.BYTES;

  /** Hashes the stored bytes: the digest column is only a claim. */
  static Leaf of(StoredRow row, MessageDigest sha256) {
    return new Leaf(row.ordering(), sha256.digest(row.bytes()), row);
  }

  /** Reads the form of {@link #bytes}. */
  static Leaf read(ByteBuffer in) {
    long index = in.getLong();
    byte[] digest = new byte[Digest.BYTES];
    in.get(digest);
    return new Leaf(index, digest, null);
  }

  /** The input of the tree. */
  byte[] bytes() {
    return ByteBuffer.allocate(BYTES).putLong(index).put(digest).array();
  }

  EventName name() {
    return row == null ? new EventName(index, "", 0) : EventName.of(row);
  }
}
