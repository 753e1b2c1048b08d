package io.mycelium.distribution.delta;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Random access to a content. */
@FunctionalInterface
public interface ContentReader {
  /** Fills a buffer with the bytes from a position on. */
  void read(ByteBuffer target, long position) throws IOException;
}
