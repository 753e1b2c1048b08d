package io.mycelium.cluster;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Validates the certificates of a fleet's nodes outside of a connection, for data that a node has
 * signed. The rules are those of {@link MutualTls}.
 *
 * @param fleet the fleet's id
 * @param authorities gives the fleet's authorities as they are now
 */
public record NodeCertificates(String fleet, Supplier<Authorities> authorities) {
  private static final int SAN_URI = 6;

  /** Validates under one authority. */
  public NodeCertificates(String fleet, X509Certificate authority) {
    this(fleet, () -> Authorities.of(authority));
  }

  /**
   * The key that a certificate is for.
   *
   * @param encoded X.509, DER
   * @param at when it has to be valid
   * @throws CertificateException if it is not a valid certificate of a node of this fleet at that
   *     time
   */
  public PublicKey keyOf(byte[] encoded, Instant at) throws CertificateException {
    return keyOfMember(validated(encoded, at));
  }

  /** Like {@link #keyOf}, but also accepts the certificate of a worker. */
  public PublicKey keyOfMemberOrWorker(byte[] encoded, Instant at) throws CertificateException {
    X509Certificate certificate = validated(encoded, at);
    return isOfWorker(fleet, certificate) ? certificate.getPublicKey() : keyOfMember(certificate);
  }

  /** Whether a certificate names its key as a worker of the fleet; does not validate it. */
  public static boolean isOfWorker(String fleet, X509Certificate certificate) {
    String node = NodeIdentity.nodeIdOf(certificate.getPublicKey());
    return urisOf(certificate).equals(List.of(FleetAuthority.workerUri(fleet, node)));
  }

  private X509Certificate validated(byte[] encoded, Instant at) throws CertificateException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    X509Certificate certificate =
        (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(encoded));
    if (!Arrays.equals(certificate.getEncoded(), encoded)) {
      throw new CertificateException("the certificate is not in canonical form");
    }
    Authorities known = authorities.get();
    X509Certificate authority = known.issuerOf(certificate).orElse(known.current());
    try {
      PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(authority, null)));
      parameters.setRevocationEnabled(false);
      parameters.setDate(Date.from(at));
      CertPathValidator.getInstance("PKIX")
          .validate(factory.generateCertPath(List.of(certificate)), parameters);
    } catch (GeneralSecurityException e) {
      throw new CertificateException(
          "the certificate authority of fleet %s does not validate it at %s: %s"
              .formatted(fleet, at, e.getMessage()),
          e);
    }
    known.requireStanding(fleet, certificate);
    return certificate;
  }

  private PublicKey keyOfMember(X509Certificate certificate) throws CertificateException {
    String expected = FleetAuthority.uri(fleet, NodeIdentity.nodeIdOf(certificate.getPublicKey()));
    if (!urisOf(certificate).equals(List.of(expected))) {
      throw new CertificateException(
          "the certificate names %s, expected %s".formatted(urisOf(certificate), expected));
    }
    return certificate.getPublicKey();
  }

  /** Parses a certificate in DER, without validating it. */
  public static X509Certificate decoded(byte[] encoded) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(encoded));
  }

  /** A certificate in DER. */
  public static byte[] encoded(X509Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IllegalArgumentException("can't encode a certificate", e);
    }
  }

  /** The URIs by which a certificate names its owner. */
  static List<String> urisOf(X509Certificate certificate) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null
          ? List.of()
          : names.stream()
              .filter(name -> Integer.valueOf(SAN_URI).equals(name.get(0)))
              .map(name -> String.valueOf(name.get(1)))
              .toList();
    } catch (CertificateParsingException e) {
      return List.of();
    }
  }
}
