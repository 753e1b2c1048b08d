package io.mycelium.api;

import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.time.Duration;

/**
 * Messages and byte streams to the same component on other nodes, over the node's authenticated
 * connections. Messages between two nodes arrive in order, at most once. Versions may differ: the
 * component states the version of its protocol in its bytes.
 */
public interface Messaging {
  /** The largest message in bytes; what is larger goes as a stream. */
  int MAX_MESSAGE_BYTES = 32 * 1024;

  /** How long one read or write of a stream may block, unless another timeout is given. */
  Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

  /** Takes a message from the same component on another node. */
  @FunctionalInterface
  interface MessageHandler {
    /** Called on a virtual thread of the slot, one call per sender at a time. */
    void received(NodeId from, byte[] message);
  }

  /** Takes a stream that the same component on another node opened. */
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

  /** The same with another limit for how long one read or write may block. */
  default ByteChannel open(NodeId to, String name, Duration timeout) throws IOException {
    throw new UnsupportedOperationException("open with a timeout");
  }

  /** Takes the messages; one handler at a time. */
  Registration onMessage(MessageHandler handler);

  /** Takes the streams; one handler at a time. */
  Registration onStream(StreamHandler handler);

  /** The same with another limit for how long one read or write may block. */
  default Registration onStream(Duration timeout, StreamHandler handler) {
    throw new UnsupportedOperationException("onStream with a timeout");
  }
}
