package io.mycelium.distribution.peer;

import io.mycelium.api.NodeId;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;

/** TLS 1.3 (RFC 8446), in which both ends show the certificate of their node. */
final class TlsTransport implements Transport {
  /** Read from a file and encrypted in one go; several records of TLS. */
  private static final int BLOCK_BYTES = 64 << 10;

  private final SSLContext context;
  private final NodeProof proof;

  TlsTransport(SSLContext context, NodeProof proof) {
    this.context = context;
    this.proof = proof;
  }

  @Override
  public Wire client(SocketChannel channel) throws IOException {
    return wire(channel, true);
  }

  @Override
  public Wire server(SocketChannel channel) throws IOException {
    return wire(channel, false);
  }

  private Wire wire(SocketChannel channel, boolean client) throws IOException {
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    BatchingSocket below = new BatchingSocket(channel.socket());
    // No host name: the certificate's key is the identity, whatever the node's address.
    SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(below, null, 0, true);
    SSLParameters parameters = new SSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3"});
    parameters.setCipherSuites(new String[] {"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384"});
    parameters.setNeedClientAuth(!client);
    if (client) {
      parameters.setApplicationProtocols(new String[] {Opening.PROTOCOL});
    }
    socket.setUseClientMode(client);
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return new TlsWire(channel, below, socket, prove(socket));
  }

  private NodeId prove(SSLSocket socket) throws IOException {
    try {
      return proof.nodeOf((X509Certificate) socket.getSession().getPeerCertificates()[0]);
    } catch (CertificateException e) {
      SSLPeerUnverifiedException refused =
          new SSLPeerUnverifiedException("the peer is refused: " + e.getMessage());
      refused.initCause(e);
      throw refused;
    }
  }

  private static final class TlsWire implements Wire {
    private final SocketChannel channel;
    private final BatchingSocket below;
    private final SSLSocket socket;
    private final InputStream in;
    private final OutputStream out;
    private final NodeId peer;

    // Allocated on first use: channels need neither, and a node may have thousands.
    private byte[] received = new byte[0];
    private ByteBuffer block = ByteBuffer.allocate(0);

    TlsWire(SocketChannel channel, BatchingSocket below, SSLSocket socket, NodeId peer)
        throws IOException {
      this.channel = channel;
      this.below = below;
      this.socket = socket;
      this.in = socket.getInputStream();
      this.out = socket.getOutputStream();
      this.peer = peer;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      if (target.hasArray()) {
        int at = target.position();
        int read = in.read(target.array(), target.arrayOffset() + at, target.remaining());
        target.position(at + Math.max(0, read));
        return read;
      }
      if (received.length == 0) {
        received = new byte[BLOCK_BYTES];
      }
      int count = in.read(received, 0, Math.min(received.length, target.remaining()));
      if (count > 0) {
        target.put(received, 0, count);
      }
      return count;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      if (bytes.hasArray()) {
        below.write(out, bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
        bytes.position(bytes.limit());
        return;
      }
      byte[] copy = new byte[bytes.remaining()];
      bytes.get(copy);
      below.write(out, copy, 0, copy.length);
    }

    @Override
    public void write(FileChannel file, long position, long count) throws IOException {
      if (block.capacity() == 0) {
        block = ByteBuffer.allocate(BLOCK_BYTES);
      }
      long end = position + count;
      for (long next = position; next < end; next += block.position()) {
        block.clear().limit((int) Math.min(block.capacity(), end - next));
        if (file.read(block, next) <= 0) {
          throw new EOFException("the file ends at byte " + file.size());
        }
        below.write(out, block.array(), 0, block.position());
      }
    }

    @Override
    public void endOutput() throws IOException {
      socket.shutdownOutput();
    }

    @Override
    public Optional<NodeId> provenPeer() {
      return Optional.of(peer);
    }

    /** Sends no TLS close_notify, which could block on a peer that does not read. */
    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
