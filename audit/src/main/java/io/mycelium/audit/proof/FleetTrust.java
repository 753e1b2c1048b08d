package io.mycelium.audit.proof;

import io.mycelium.api.NodeId;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cose.CoseSign;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;

/**
 * The chain of trust: the root key endorses the certificate authority, which certifies nodes.
 *
 * @param fleet the fleet's id
 * @param root the fleet's first root key
 * @param authority the certificate of its authority
 * @param endorsement the root's signature of that certificate; empty if the root key was elsewhere
 */
public record FleetTrust(
    String fleet, PublicKeySet root, X509Certificate authority, byte[] endorsement) {
  private static final String CONTENT_TYPE = "application/vnd.mycelium.authority";

  /** The root's signature of a certificate authority. */
  public static byte[] endorse(X509Certificate authority, SigningKey root) {
    return CoseSign.sign(CONTENT_TYPE, digest(authority).bytes(), root);
  }

  /** The SHA-256 of the authority's certificate. */
  public Digest authorityDigest() {
    return digest(authority);
  }

  private static Digest digest(X509Certificate certificate) {
    return Digest.of(NodeCertificates.encoded(certificate));
  }

  /** Whether the root has signed this authority. */
  public boolean isEndorsed() {
    try {
      CoseSign signed = CoseSign.parse(endorsement, CONTENT_TYPE, Digest.BYTES);
      signed.verify(root);
      return Arrays.equals(signed.payload(), authorityDigest().bytes());
    } catch (VerificationException | CborException e) {
      return false;
    }
  }

  /** The node that the authority issued a certificate to. Its signatures outlast its expiry. */
  NodeId nodeOf(byte[] certificate) throws CertificateException {
    return new NodeId(
        NodeIdentity.nodeIdOf(
            new NodeCertificates(fleet, authority)
                .keyOf(certificate, certificate(certificate).getNotBefore().toInstant())));
  }

  static X509Certificate certificate(byte[] der) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
  }
}
