package io.mycelium.runtime.stream;

import java.io.IOException;
import java.util.Optional;

/** A duplex stream of chunks. One thread may read while another writes and a third closes. */
public interface Link extends AutoCloseable {
  /** The next chunk; empty once the other end has finished. Any other end is a failure. */
  Optional<byte[]> read() throws IOException;

  /** Sends a chunk, which the caller does not change afterwards; blocks while there is no room. */
  void write(byte[] chunk) throws IOException;

  /** Tells the other end that no chunk follows. */
  void finish() throws IOException;

  /** Ends the link; the other end can still read what was sent. */
  @Override
  void close();
}
