package io.mycelium.audit.proof;

import io.mycelium.api.NodeId;
import io.mycelium.cluster.Authorities;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cose.CoseSign;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The chain of trust: the root key endorses the certificate authority, which certifies nodes.
 *
 * @param fleet the fleet's id
 * @param root the fleet's first root key
 * @param authority the certificate of its current authority
 * @param endorsement the root's signature of that certificate, or the {@link Succession} that ends
 *     with it; empty if the root key was elsewhere
 */
public record FleetTrust(
    String fleet, PublicKeySet root, X509Certificate authority, byte[] endorsement) {
  private static final String CONTENT_TYPE = "application/vnd.mycelium.authority";

  /** Verifying a succession takes much longer than verifying a certificate under it. */
  private static final AtomicReference<@Nullable Checked> LAST_CHECKED = new AtomicReference<>();

  private record Checked(List<Object> trust, Optional<Succession> succession) {}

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

  /** Whether the first root key proves that the root has signed this authority. */
  public boolean isEndorsed() {
    return isProvedByFirstKey() || isSignedByFirstKey();
  }

  /** Whether the keys that have signed this authority still count under that root. */
  public boolean isEndorsedUnder(RootOfTrust now) {
    return succession()
        .map(signed -> now.root().isSatisfiedBy(signed.signers()))
        .orElseGet(() -> now.isAmong(List.of(root.id())));
  }

  /** Whether the authority with this digest is the current one, or provably an earlier one. */
  public boolean hasHad(Digest earlier) {
    return earlier.equals(authorityDigest())
        || (isProvedByFirstKey()
            && authorities().all().stream().map(FleetTrust::digest).anyMatch(earlier::equals));
  }

  /** A succession without the first roots is only the word of its last authority. */
  private boolean isProvedByFirstKey() {
    return succession().filter(signed -> signed.chain().oldest() == 1).isPresent();
  }

  private Optional<Succession> succession() {
    List<Object> asked = List.of(fleet, root, authority, Digest.of(endorsement));
    Checked last = LAST_CHECKED.get();
    if (last == null || !last.trust().equals(asked)) {
      last =
          new Checked(
              asked,
              Succession.in(endorsement)
                  .filter(signed -> signed.authorities().current().equals(authority))
                  .filter(signed -> signed.fault(fleet, root).isEmpty()));
      LAST_CHECKED.set(last);
    }
    return last.succession();
  }

  private Authorities authorities() {
    return succession().map(Succession::authorities).orElseGet(() -> Authorities.of(authority));
  }

  private boolean isSignedByFirstKey() {
    try {
      CoseSign signed = CoseSign.parse(endorsement, CONTENT_TYPE, Digest.BYTES);
      signed.verify(root);
      return Arrays.equals(signed.payload(), authorityDigest().bytes());
    } catch (VerificationException | CborException e) {
      return false;
    }
  }

  /** The node that the authority issued a certificate to. Its signatures outlast its expiry. */
  public NodeId nodeOf(byte[] certificate) throws CertificateException {
    return nodeOf(certificate, authorities());
  }

  /**
   * The same, also for a node that had left when its authority was replaced. A stolen authority can
   * still make such a certificate, so this is only for a signature that checkpoints cover.
   */
  public NodeId pastNodeOf(byte[] certificate) throws CertificateException {
    X509Certificate issuer = authorities().issuerOf(certificate(certificate)).orElse(authority);
    return nodeOf(certificate, Authorities.of(issuer));
  }

  private NodeId nodeOf(byte[] certificate, Authorities under) throws CertificateException {
    return new NodeId(
        NodeIdentity.nodeIdOf(
            new NodeCertificates(fleet, () -> under)
                .keyOf(certificate, certificate(certificate).getNotBefore().toInstant())));
  }

  static X509Certificate certificate(byte[] der) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
  }
}
