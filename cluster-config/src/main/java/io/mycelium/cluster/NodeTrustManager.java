package io.mycelium.cluster;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** PKIX under the authorities of a fleet, which may change while the node runs. */
final class NodeTrustManager extends X509ExtendedTrustManager {
  private final String fleet;
  private volatile Trusted trusted;
  private volatile Runnable onUnknown = () -> {};

  private record Trusted(Authorities authorities, X509ExtendedTrustManager pkix) {}

  @FunctionalInterface
  private interface Check {
    void by(X509ExtendedTrustManager pkix) throws CertificateException;
  }

  NodeTrustManager(String fleet, Authorities authorities) {
    this.fleet = fleet;
    this.trusted = trusted(authorities);
  }

  Authorities authorities() {
    return trusted.authorities();
  }

  void trust(Authorities authorities) {
    trusted = trusted(authorities);
  }

  void onUnknown(Runnable action) {
    onUnknown = action;
  }

  private static Trusted trusted(Authorities authorities) {
    try {
      KeyStore anchors = emptyStore();
      for (X509Certificate authority : authorities.all()) {
        anchors.setCertificateEntry("authority-" + anchors.size(), authority);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(anchors);
      return new Trusted(authorities, (X509ExtendedTrustManager) factory.getTrustManagers()[0]);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("can't use the fleet's certificate authorities", e);
    }
  }

  /** PKCS #12 would encrypt a key with ten thousand hashes, for a store that no file ever holds. */
  static KeyStore emptyStore() {
    try {
      KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, null);
      return store;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this Java platform has no JKS key store", e);
    }
  }

  private void check(X509Certificate[] chain, Check check) throws CertificateException {
    Trusted now = trusted;
    if (now.authorities().issuerOf(chain[0]).isEmpty()) {
      onUnknown.run();
    }
    check.by(now.pkix());
    now.authorities().requireStanding(fleet, chain[0]);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, pkix -> pkix.checkClientTrusted(chain, type));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, pkix -> pkix.checkClientTrusted(chain, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, pkix -> pkix.checkClientTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, pkix -> pkix.checkServerTrusted(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, pkix -> pkix.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, pkix -> pkix.checkServerTrusted(chain, type, engine));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    // A node has one certificate, and the names of some hundred authorities fit into no handshake.
    return new X509Certificate[0];
  }
}
