package io.mycelium.runtime.context;

import io.mycelium.api.Identity;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.port.IdentityPort;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** The signatures and TLS credentials of one slot. */
final class SlotIdentity implements Identity {
  private static final int MAX_SIGNATURE_BYTES = 1024;

  private final IdentityPort port;
  private @Nullable Tls tls;

  SlotIdentity(IdentityPort port) {
    this.port = port;
  }

  @Override
  public List<X509Certificate> certificates() {
    return port.certificates().stream().map(SlotIdentity::parse).toList();
  }

  @Override
  public byte[] sign(byte[] bytes) {
    return port.sign(limited(bytes));
  }

  @Override
  public boolean verify(NodeId signer, byte[] bytes, byte[] signature) {
    return signature.length <= MAX_SIGNATURE_BYTES
        && port.verify(signer.value(), limited(bytes), signature);
  }

  private static byte[] limited(byte[] bytes) {
    if (bytes.length > MAX_SIGNED_BYTES) {
      throw new IllegalArgumentException(
          "%d bytes to sign or verify, the limit is %d: use their digest"
              .formatted(bytes.length, MAX_SIGNED_BYTES));
    }
    return bytes;
  }

  @Override
  public synchronized Tls tls() {
    if (tls == null) {
      try {
        tls = new Credentials(port.issue());
      } catch (GeneralSecurityException | IOException e) {
        throw new IllegalStateException("the TLS credentials can't be used: " + e.getMessage(), e);
      }
    }
    return tls;
  }

  private static X509Certificate parse(byte[] encoded) {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(encoded));
    } catch (CertificateException e) {
      throw new IllegalStateException("the node sent an invalid certificate", e);
    }
  }

  private final class Credentials implements Tls {
    private final PrivateKey key;
    private final X509Certificate certificate;
    private final KeyManager keyManager;
    private final X509TrustManager trustManager = new PeerTrust();
    private final SSLContext context = SSLContext.getInstance("TLSv1.3");

    Credentials(IdentityPort.Issued issued) throws GeneralSecurityException, IOException {
      key = KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(issued.key()));
      certificate = parse(issued.certificate());
      KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, null);
      store.setKeyEntry("slot", key, new char[0], new X509Certificate[] {certificate});
      KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
      factory.init(store, new char[0]);
      keyManager = factory.getKeyManagers()[0];
      context.init(new KeyManager[] {keyManager}, new TrustManager[] {trustManager}, null);
    }

    @Override
    public PrivateKey key() {
      return key;
    }

    @Override
    public X509Certificate certificate() {
      return certificate;
    }

    @Override
    public KeyManager keyManager() {
      return keyManager;
    }

    @Override
    public X509TrustManager trustManager() {
      return trustManager;
    }

    @Override
    public SSLContext context() {
      return context;
    }

    @Override
    public NodeId nodeOf(X509Certificate peer) throws CertificateException {
      return issuerOf(peer);
    }
  }

  private NodeId issuerOf(X509Certificate peer) throws CertificateException {
    try {
      return new NodeId(port.nodeOf(peer.getEncoded()));
    } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException e) {
      throw new CertificateException(e.getMessage(), e);
    }
  }

  /** An extended trust manager, so that the JDK adds no host name check. */
  private final class PeerTrust extends X509ExtendedTrustManager {
    private void check(X509Certificate[] chain) throws CertificateException {
      var _ = issuerOf(chain[0]);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
