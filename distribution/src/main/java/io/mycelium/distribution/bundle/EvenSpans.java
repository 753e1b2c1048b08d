package io.mycelium.distribution.bundle;

import io.mycelium.distribution.Digest;
import java.util.AbstractList;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.IntFunction;

/**
 * The chunks of a file, all but the last of one length. Each is made when it is asked for, since
 * the objects for 1 TiB would take some 40 MB for each reader.
 */
final class EvenSpans extends AbstractList<ContentLayout.Span> implements RandomAccess {
  private final long contentBytes;
  private final int chunkBytes;
  private final IntFunction<Digest> digests;

  EvenSpans(long contentBytes, int chunkBytes, IntFunction<Digest> digests) {
    this.contentBytes = contentBytes;
    this.chunkBytes = chunkBytes;
    this.digests = digests;
  }

  @Override
  public ContentLayout.Span get(int index) {
    long offset = (long) Objects.checkIndex(index, size()) * chunkBytes;
    return new ContentLayout.Span(
        digests.apply(index), offset, (int) Math.min(chunkBytes, contentBytes - offset));
  }

  @Override
  public int size() {
    return Math.toIntExact(Math.ceilDiv(contentBytes, chunkBytes));
  }
}
