package io.mycelium.runtime.port;

import java.time.Duration;
import java.util.Optional;

/**
 * Streams of chunks, addressed by handles. Messages, byte streams and HTTP exchanges are all built
 * on them. A call that fails throws {@link java.io.UncheckedIOException} and closes its stream.
 */
public interface StreamPort {
  /** The largest chunk in bytes. */
  int MAX_CHUNK_BYTES = 64 * 1024;

  /** The kind of data that a stream carries. */
  enum Kind {
    /** One message in each chunk. */
    MESSAGES,
    /** Bytes. */
    STREAMS,
    /** A request from the node's HTTP server, and its response. */
    HTTP
  }

  /** A stream that a listener has accepted. */
  record Accepted(long stream, String from, String name) {}

  /** Opens a stream to the same component on a node. */
  long open(String node, Kind kind, String name);

  /** Starts to listen. Of a component's listeners on a node, the newest gets each stream. */
  long listen(Kind kind);

  /** Waits for a stream; empty when the listener is closed. */
  Optional<Accepted> accept(long listener);

  /** The next chunk; empty when the other end has finished. */
  Optional<byte[]> read(long stream, Duration timeout);

  /** Sends a chunk; blocks while the other end is too far behind. */
  void write(long stream, byte[] chunk, Duration timeout);

  /** Closes a stream or a listener. Unless {@code finished}, the other end sees a failure. */
  void close(long handle, boolean finished);
}
