package io.mycelium.node.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/** The TLS side of a kubeconfig. */
final class ClientTls {
  private static final char[] NO_PASSWORD = new char[0];

  private ClientTls() {}

  /** Trusts only the kubeconfig's authority, or those of the JDK if it names none. */
  static SSLContext context(Kubeconfig config) {
    try {
      KeyStore own = emptyStore();
      if (!config.key().isEmpty()) {
        own.setKeyEntry("client", key(config.key()), NO_PASSWORD, chain(config.certificate()));
      }
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(own, NO_PASSWORD);
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(config.authority().isEmpty() ? null : authorities(config.authority()));
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
      throw unusable(config);
    }
  }

  /** When the client certificate ends; the earliest time if there is none. */
  static Instant end(Kubeconfig config) {
    try {
      return config.certificate().isEmpty()
          ? Instant.MIN
          : chain(config.certificate())[0].getNotAfter().toInstant();
    } catch (CertificateException e) {
      throw unusable(config);
    }
  }

  private static KubernetesException unusable(Kubeconfig config) {
    return new KubernetesException(
        "the kubeconfig for %s has a certificate or key that is not PEM, or an encrypted key"
            .formatted(config.server()));
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private static KeyStore authorities(String pem) throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    for (X509Certificate each : chain(pem)) {
      store.setCertificateEntry("authority-" + store.size(), each);
    }
    return store;
  }

  private static X509Certificate[] chain(String pem) throws CertificateException {
    X509Certificate[] chain =
        CertificateFactory.getInstance("X.509")
            .generateCertificates(new ByteArrayInputStream(pem.getBytes(UTF_8)))
            .stream()
            .map(X509Certificate.class::cast)
            .toArray(X509Certificate[]::new);
    if (chain.length == 0) {
      throw new CertificateException("no certificate");
    }
    return chain;
  }

  /** k3s writes SEC 1 and kubeadm PKCS #1, of which the JDK reads neither. */
  private static PrivateKey key(String pem) throws IOException {
    try (PEMParser parser = new PEMParser(new StringReader(pem))) {
      for (Object part = parser.readObject(); part != null; part = parser.readObject()) {
        if ((part instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : part)
            instanceof PrivateKeyInfo key) {
          return new JcaPEMKeyConverter().getPrivateKey(key);
        }
      }
    }
    throw new IOException("no private key");
  }
}
