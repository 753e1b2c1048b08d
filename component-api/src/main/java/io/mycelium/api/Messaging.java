package io.mycelium.api;

import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.time.Duration;

/**
 * Messages and byte streams to the same component on other nodes, over the node's authenticated
 * connections. Messages between two nodes arrive in order, at most once. The two ends may run
 * different versions, so include a protocol version in the payload.
 */
public interface Messaging {
  /** The largest message in bytes; use a stream for more. */
  int MAX_MESSAGE_BYTES = 32 * 1024;

  /** How long one read or write of a stream may block, unless another timeout is given. */
  Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

  /** Handles messages from the same component on other nodes. */
  @FunctionalInterface
  interface MessageHandler {
    /** Called on a virtual thread of the slot, one call per sender at a time. */
    void received(NodeId from, byte[] message);
  }

  /** Handles streams that the same component on other nodes opens. */
  @FunctionalInterface
  interface StreamHandler {
    /**
     * Called on a virtual thread of the slot that belongs to the stream. The stream is closed when
     * this returns; if it throws, the other end's next call fails.
     */
    void opened(NodeId from, String name, ByteChannel stream) throws IOException;
  }

  /**
   * Sends a message. Blocks, for at most 10 s, while the receiver is too far behind.
   *
   * @throws IOException when the node can't be reached or does not run the component
   */
  void send(NodeId to, byte[] message) throws IOException;

  /**
   * Opens a stream with flow control. One thread may read while another writes. A read returns -1
   * only after the other end has closed the stream; a lost connection is an {@link IOException}. A
   * timeout or an interrupt closes the stream.
   */
  ByteChannel open(NodeId to, String name) throws IOException;

  /** Like {@link #open(NodeId, String)}, with this timeout for each read or write. */
  default ByteChannel open(NodeId to, String name, Duration timeout) throws IOException {
    throw new UnsupportedOperationException("open with a timeout");
  }

  /** Registers the handler for incoming messages; there can be one at a time. */
  Registration onMessage(MessageHandler handler);

  /** Registers the handler for incoming streams; there can be one at a time. */
  Registration onStream(StreamHandler handler);

  /** Like {@link #onStream(StreamHandler)}, with this timeout for each read or write. */
  default Registration onStream(Duration timeout, StreamHandler handler) {
    throw new UnsupportedOperationException("onStream with a timeout");
  }
}
