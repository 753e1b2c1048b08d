package io.mycelium.storage.volume;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The bytes of a file of fixed length. A write may be lost or torn until it is forced. */
public interface Medium extends Closeable {
  long length() throws IOException;

  ByteBuffer read(long offset, int length) throws IOException;

  void write(long offset, ByteBuffer bytes) throws IOException;

  void force() throws IOException;
}
