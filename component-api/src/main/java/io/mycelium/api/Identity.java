package io.mycelium.api;

import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;

/** Signatures and TLS credentials backed by the node's key. That key never leaves the node. */
public interface Identity {
  /** The most bytes that are signed in one call. */
  int MAX_SIGNED_BYTES = 64 * 1024;

  /** The node's certificate chain, up to the fleet's root. */
  List<X509Certificate> certificates();

  /**
   * Signs with the node's key. The node puts the component's name in front of the bytes, so that no
   * component can sign for another one or for the core.
   */
  byte[] sign(byte[] bytes);

  /**
   * Whether this component on that node has signed the bytes. It does not tell whether the node
   * belongs to the fleet; compare with {@link Members}, or with the component's own member list.
   */
  default boolean verify(NodeId signer, byte[] bytes, byte[] signature) {
    throw new UnsupportedOperationException("verify");
  }

  /**
   * Credentials for mutual TLS between instances of this component. The key belongs to the slot,
   * and its self-signed certificate carries the node's signature; no node accepts it as a node's.
   */
  interface Tls {
    /** The slot's key, on the curve P-256. */
    PrivateKey key();

    /** The key's certificate. */
    X509Certificate certificate();

    /** A key manager that presents the certificate. */
    KeyManager keyManager();

    /** Accepts only this component on admitted nodes of this fleet, whatever the host name. */
    X509TrustManager trustManager();

    /** A context with both managers. A server must still ask for client certificates. */
    SSLContext context();

    /**
     * The node that a peer's certificate belongs to.
     *
     * @throws CertificateException if the trust manager would refuse it
     */
    NodeId nodeOf(X509Certificate peer) throws CertificateException;
  }

  /** The slot's TLS credentials; they are made at the first call. */
  default Tls tls() {
    throw new UnsupportedOperationException("tls");
  }
}
