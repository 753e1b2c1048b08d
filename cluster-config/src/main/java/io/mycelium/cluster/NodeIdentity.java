package io.mycelium.cluster;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/**
 * A node's identity: its key, its certificate, and the fleet's authority that issued it.
 *
 * @param fleet the fleet's id
 * @param key the node's private key; it never leaves the node
 * @param certificate issued by {@code authority} for the public half of {@code key}
 * @param authority the certificate of that authority
 * @param authorities all that the fleet has had
 */
public record NodeIdentity(
    String fleet,
    PrivateKey key,
    X509Certificate certificate,
    X509Certificate authority,
    Authorities authorities) {

  /** The types of DNS names and IP addresses among subject alternative names (RFC 5280). */
  private static final Set<Integer> SAN_HOSTS = Set.of(2, 7);

  /** A node that knows no other authority than its own. */
  public NodeIdentity(
      String fleet, PrivateKey key, X509Certificate certificate, X509Certificate authority) {
    this(fleet, key, certificate, authority, Authorities.of(authority));
  }

  /** The same node in a fleet with these authorities. */
  public NodeIdentity under(Authorities known) {
    return new NodeIdentity(
        fleet, key, certificate, known.issuerOf(certificate).orElse(authority), known);
  }

  /** Whether the authority that issued the certificate has been replaced. */
  public boolean isOfReplacedAuthority() {
    return !authority.equals(authorities.current());
  }

  /** The node id: the SHA-256 of the public key in X.509 SubjectPublicKeyInfo form, in hex. */
  public String nodeId() {
    return nodeIdOf(certificate.getPublicKey());
  }

  /** Whether the node is a worker, and so no member of the cluster. */
  public boolean isWorker() {
    return NodeCertificates.isOfWorker(fleet, certificate);
  }

  /** When the certificate expires; other nodes refuse this one from then on. */
  public Instant end() {
    return certificate.getNotAfter().toInstant();
  }

  /** Whether the certificate is due for renewal. */
  public boolean isDue(Instant now) {
    // A clock that was never set must not replace a good certificate by one of 1970.
    return end().isBefore(now.plus(FleetAuthority.RENEWAL))
        || (now.isBefore(start()) && now.isAfter(FleetAuthority.EARLIEST_TIME));
  }

  /** When the certificate becomes valid: in the future, if the issuer's clock was ahead. */
  public Instant start() {
    return certificate.getNotBefore().toInstant();
  }

  /** The IP address or DNS name in the node's certificate. */
  public String host() {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return (names == null ? List.<List<?>>of() : names)
          .stream()
              .filter(name -> name.get(0) instanceof Integer type && SAN_HOSTS.contains(type))
              .map(name -> String.valueOf(name.get(1)))
              .findFirst()
              .orElseThrow(
                  () ->
                      new IllegalStateException(
                          "the certificate of node %s names no address; admit the node again"
                              .formatted(nodeId())));
    } catch (CertificateParsingException e) {
      throw new IllegalStateException(
          "the certificate of node %s can't be read: %s".formatted(nodeId(), e.getMessage()), e);
    }
  }

  /** The node id that belongs to a public key. */
  public static String nodeIdOf(PublicKey key) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  @Override
  public String toString() {
    return "NodeIdentity[" + fleet + "/" + nodeId() + "]";
  }
}
