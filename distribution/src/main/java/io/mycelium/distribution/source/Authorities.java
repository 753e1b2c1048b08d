package io.mycelium.distribution.source;

import io.mycelium.distribution.source.access.Environment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the certificate authorities that a client trusts. */
final class Authorities {
  private static final Logger LOG = LoggerFactory.getLogger(Authorities.class);

  /** The launcher sets it if the machine has a Java key store. */
  private static final String JAVA_STORE = "javax.net.ssl.trustStore";

  private static final List<String> BUNDLES =
      List.of("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt");

  private Authorities() {}

  /** Only those of a PEM file. */
  static SSLContext only(Path file) {
    return trusting(read(file));
  }

  /** The JVM's, those of a PEM file, and the machine's if it has no Java key store. */
  static SSLContext usualAnd(Optional<Path> file, Environment environment) {
    List<Certificate> all = new ArrayList<>(ofJvm());
    file.map(Authorities::read).ifPresent(all::addAll);
    if (System.getProperty(JAVA_STORE) == null) {
      try {
        Stream.concat(environment.find("SSL_CERT_FILE").stream(), BUNDLES.stream())
            .map(Path::of)
            .filter(Files::isReadable)
            .findFirst()
            .map(Authorities::read)
            .ifPresent(all::addAll);
      } catch (IllegalArgumentException e) {
        LOG.warn("{}; the machine's authorities are left out", e.getMessage());
      }
    }
    return trusting(all);
  }

  private static List<Certificate> ofJvm() {
    try {
      TrustManagerFactory managers =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      managers.init((KeyStore) null);
      return List.of(((X509TrustManager) managers.getTrustManagers()[0]).getAcceptedIssuers());
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("Java's key store can't be used: " + e, e);
    }
  }

  private static List<Certificate> read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      List<Certificate> found =
          List.copyOf(CertificateFactory.getInstance("X.509").generateCertificates(in));
      if (found.isEmpty()) {
        throw new IllegalArgumentException("there is no certificate in " + file);
      }
      return found;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "the certificates in %s can't be used: %s".formatted(file, e), e);
    }
  }

  private static SSLContext trusting(List<Certificate> authorities) {
    try {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      for (Certificate each : authorities) {
        trusted.setCertificateEntry("ca-" + trusted.size(), each);
      }
      TrustManagerFactory managers =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      managers.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, managers.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("the JDK can't set up TLS", e);
    }
  }
}
