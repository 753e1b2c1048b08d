package io.mycelium.node.proof;

import io.mycelium.api.NodeId;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cose.CoseSign;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.node.identity.FleetDirectory;
import io.mycelium.node.operator.WardenException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whose signatures count: the root key endorses the certificate authority, which certifies nodes.
 *
 * @param fleet the fleet's id
 * @param root the fleet's first root key
 * @param authority the certificate of its authority
 * @param endorsement the root's signature of that certificate; empty if the root key was elsewhere
 */
public record FleetTrust(
    String fleet, PublicKeySet root, X509Certificate authority, byte[] endorsement) {
  private static final Logger LOG = LoggerFactory.getLogger(FleetTrust.class);
  private static final String CONTENT_TYPE = "application/vnd.mycelium.authority";

  /** The root's signature of a certificate authority. */
  public static byte[] endorse(X509Certificate authority, SigningKey root) {
    return CoseSign.sign(CONTENT_TYPE, digest(authority).bytes(), root);
  }

  /** Signs the authority of a fleet once, if the root key is in its directory and not encrypted. */
  public static void endorseIn(FleetDirectory fleet) {
    if (Files.exists(fleet.endorsement())) {
      return;
    }
    try {
      SigningKey root = KeyFiles.readPrivate(fleet.rootKey());
      if (root.publicKeys().equals(fleet.rootPublicKey())) {
        X509Certificate authority =
            IdentityFiles.loadAuthorityCertificate(fleet.endorsement().resolveSibling(""));
        DurableFile.replace(fleet.endorsement(), endorse(authority, root));
      }
    } catch (IOException e) {
      LOG.debug("the certificate authority is not endorsed; exports say so", e);
    }
  }

  /** The trust of a node of a fleet directory. */
  public static FleetTrust of(FleetDirectory fleet, NodeIdentity node) {
    try {
      Path file = fleet.endorsement();
      byte[] endorsement = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
      return new FleetTrust(fleet.fleet(), fleet.rootPublicKey(), node.authority(), endorsement);
    } catch (IOException e) {
      throw new WardenException("%s can't be read: %s".formatted(fleet.endorsement(), e), e);
    }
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
