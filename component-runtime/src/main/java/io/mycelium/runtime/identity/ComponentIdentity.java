package io.mycelium.runtime.identity;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.peer.NodeProof;
import io.mycelium.distribution.trust.Ed25519;
import io.mycelium.distribution.trust.SelfSignedCertificates;
import io.mycelium.runtime.port.IdentityPort;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Signs, and issues TLS credentials, for one component with the key of its node. */
public final class ComponentIdentity implements IdentityPort {
  private static final String SIGNATURES = "mycelium-component-1";
  private static final String ATTESTATIONS = "mycelium-component-tls-1";
  private static final int SIGNATURE_BYTES = 64;

  /**
   * The node.
   *
   * @param chain its certificate and those above it
   * @param signer signs with its Ed25519 key
   * @param nodeOfKey the node that a public key belongs to
   * @param proof judges the certificates of other nodes
   */
  public record Node(
      List<X509Certificate> chain,
      UnaryOperator<byte[]> signer,
      Function<byte[], NodeId> nodeOfKey,
      NodeProof proof,
      InstantSource clock) {}

  private final Node node;
  private final ComponentId component;

  public ComponentIdentity(Node node, ComponentId component) {
    this.node = node;
    this.component = component;
  }

  @Override
  public List<byte[]> certificates() {
    return node.chain().stream().map(ComponentIdentity::encoded).toList();
  }

  /** The signature, followed by the public key, so that it can be checked after a node has left. */
  @Override
  public byte[] sign(byte[] bytes) {
    return concat(
        node.signer().apply(message(SIGNATURES, bytes)),
        node.chain().getFirst().getPublicKey().getEncoded());
  }

  @Override
  public boolean verify(String signer, byte[] bytes, byte[] signature) {
    byte[] key = afterSignature(signature);
    return node.nodeOfKey().apply(key).value().equals(signer)
        && verifies(key, message(SIGNATURES, bytes), signature);
  }

  /** The attestation is the node's signature of the new key, followed by the node's certificate. */
  @Override
  public Issued issue() {
    KeyPair keys;
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      keys = generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java platform has no P-256", e);
    }
    X509Certificate own = node.chain().getFirst();
    byte[] signature = node.signer().apply(message(ATTESTATIONS, keys.getPublic().getEncoded()));
    X509Certificate certificate =
        SelfSignedCertificates.issue(
            keys,
            component.value(),
            concat(signature, encoded(own)),
            node.clock().instant(),
            own.getNotAfter().toInstant());
    return new Issued(keys.getPrivate().getEncoded(), encoded(certificate));
  }

  @Override
  public String nodeOf(byte[] certificate) {
    try {
      X509Certificate peer = SelfSignedCertificates.parse(certificate);
      byte[] attestation = SelfSignedCertificates.attestation(peer);
      X509Certificate issuer = SelfSignedCertificates.parse(afterSignature(attestation));
      byte[] message = message(ATTESTATIONS, peer.getPublicKey().getEncoded());
      if (!verifies(issuer.getPublicKey().getEncoded(), message, attestation)) {
        throw new CertificateException("its node has not attested it for this component");
      }
      return node.proof().nodeOf(issuer).value();
    } catch (CertificateException e) {
      throw new IllegalArgumentException(
          "the certificate is not one of %s in this fleet: %s".formatted(component, e.getMessage()),
          e);
    }
  }

  private byte[] message(String domain, byte[] bytes) {
    return concat((domain + "\0" + component + "\0").getBytes(US_ASCII), bytes);
  }

  private static boolean verifies(byte[] key, byte[] message, byte[] signed) {
    return Ed25519.verifies(key, message, Arrays.copyOf(signed, SIGNATURE_BYTES));
  }

  private static byte[] afterSignature(byte[] signed) {
    return Arrays.copyOfRange(signed, Math.min(SIGNATURE_BYTES, signed.length), signed.length);
  }

  private static byte[] concat(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  private static byte[] encoded(X509Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("can't encode a certificate", e);
    }
  }
}
