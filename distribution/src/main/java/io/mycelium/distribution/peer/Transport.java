package io.mycelium.distribution.peer;

import io.mycelium.api.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Wraps a connected TCP channel in a {@link Wire}, which may add encryption or compression. */
public interface Transport {
  /** Opens the client's end. Owns the channel from now on. */
  Wire client(SocketChannel channel) throws IOException;

  /** Opens the server's end. Owns the channel from now on. */
  Wire server(SocketChannel channel) throws IOException;

  /** Whether sending bytes to a host is cheaper than finding out which of them it already has. */
  default boolean isFree(InetAddress host) {
    return false;
  }

  /** A connection to the node, if this transport has a way of its own there. Blocks. */
  default Optional<SocketChannel> reach(NodeId node) throws IOException {
    return Optional.empty();
  }

  /** Plain TCP; files go out without passing through this process. */
  static Transport plain() {
    return new PlainTransport();
  }

  /**
   * TLS 1.3 with certificates on both ends.
   *
   * @param context this node's key and trusted certificates
   * @param proof identifies the node of the other end's certificate
   */
  static Transport tls(SSLContext context, NodeProof proof) {
    return new TlsTransport(context, proof);
  }

  /** Wraps a transport so that compressible blocks are sent compressed. */
  static Transport packing(Transport transport) {
    return new PackingTransport(transport);
  }
}
