package io.mycelium.distribution.cache;

import io.mycelium.distribution.Digest;

/** The result of writing a received chunk. */
public sealed interface ChunkVerdict {
  /**
   * The bytes match the signed digest and were written.
   *
   * @param reusedBytes how many of the bytes were already on this node
   */
  record Written(int reusedBytes) implements ChunkVerdict {}

  /** The chunk was already present; the bytes were neither hashed nor written. */
  record Duplicate() implements ChunkVerdict {}

  /** The bytes have another digest and were not written. */
  record Bad(Digest expected, Digest actual) implements ChunkVerdict {}
}
