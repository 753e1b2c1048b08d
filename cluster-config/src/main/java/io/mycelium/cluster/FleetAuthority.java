package io.mycelium.cluster;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/**
 * The certificate authority of one fleet: it admits a node by giving its key a certificate (RFC
 * 5280, Ed25519 as RFC 8410).
 *
 * @param fleet the fleet's id: lower-case letters, digits and hyphens
 * @param key the authority's private key
 * @param certificate self-signed, for this fleet alone
 */
public record FleetAuthority(String fleet, PrivateKey key, X509Certificate certificate) {
  /** How long an authority lives. */
  public static final Duration AUTHORITY_LIFE = Duration.ofDays(3650);

  /** How long a node's certificate lives. */
  public static final Duration NODE_LIFE = Duration.ofDays(825);

  /** A node renews its certificate if less than this lifetime remains. */
  public static final Duration RENEWAL = NODE_LIFE.dividedBy(3);

  /** Certificates start this much in the past, for hosts whose clocks are behind. */
  public static final Duration CLOCK_MARGIN = Duration.ofHours(24);

  /** A clock that shows an earlier time is certainly wrong, as after a boot without a battery. */
  public static final Instant EARLIEST_TIME = Instant.parse("2025-01-01T00:00:00Z");

  /** The host in a worker's certificate. No server can have it (RFC 6761). */
  public static final String WORKER_HOST = "worker.invalid";

  static final String ALGORITHM = "Ed25519";

  /** Refuses a fleet id that could not be part of a URI. */
  public FleetAuthority {
    if (!fleet.matches("[a-z0-9](?:[a-z0-9-]{0,62})")) {
      throw new IllegalArgumentException(
          "fleet id '%s' is not 1 to 63 characters of a-z, 0-9 and '-'".formatted(fleet));
    }
  }

  /** A new key pair for a node or an authority. */
  public static KeyPair newKeyPair(SecureRandom random) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
      generator.initialize(java.security.spec.NamedParameterSpec.ED25519, random);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java platform has no " + ALGORITHM, e);
    }
  }

  /** A new authority with a key of its own. */
  public static FleetAuthority create(String fleet, Instant now, SecureRandom random) {
    return create(fleet, 1, now, random);
  }

  /** The same for the fleet's authority with this number, which is part of its name from 2 on. */
  public static FleetAuthority create(String fleet, int number, Instant now, SecureRandom random) {
    // After a restore, a fleet may use a number twice.
    String label = number == 1 ? fleet : "%s %d-%08x".formatted(fleet, number, random.nextInt());
    KeyPair keys = newKeyPair(random);
    return new FleetAuthority(
        fleet, keys.getPrivate(), Certificates.authority(label, keys, now, random));
  }

  /**
   * Admits the owner of a key.
   *
   * @param host the IP address or DNS name by which the node is reached
   */
  public X509Certificate admit(PublicKey node, String host, Instant now, SecureRandom random) {
    return Certificates.node(
        this, node, uri(fleet, NodeIdentity.nodeIdOf(node)), host, now, random);
  }

  /** Admits the owner of a key as a worker, whose certificate the cluster refuses. */
  public X509Certificate admitWorker(PublicKey node, Instant now, SecureRandom random) {
    return Certificates.node(
        this, node, workerUri(fleet, NodeIdentity.nodeIdOf(node)), WORKER_HOST, now, random);
  }

  /** Whether a key is the one that a certificate names. */
  static boolean isKeyOf(PrivateKey key, X509Certificate certificate) {
    try {
      Signature signature = Signature.getInstance(ALGORITHM);
      signature.initSign(key);
      signature.update((byte) 0);
      byte[] signed = signature.sign();
      signature.initVerify(certificate.getPublicKey());
      signature.update((byte) 0);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** The name in the certificate of a worker. */
  static String workerUri(String fleet, String nodeId) {
    return "mycelium://" + fleet + "/worker/" + nodeId;
  }

  /** The name by which a certificate says which node of which fleet it is for. */
  static String uri(String fleet, String nodeId) {
    return "mycelium://" + fleet + "/" + nodeId;
  }

  @Override
  public String toString() {
    return "FleetAuthority[" + fleet + "]";
  }
}
