package io.mycelium.distribution.delta;

/** Content on this node's disk, unverified. For one thread at a time. */
public interface OlderContent extends ContentReader, AutoCloseable {
  /** The length of the content. */
  long contentBytes();

  @Override
  void close();
}
