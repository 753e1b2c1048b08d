package io.mycelium.runtime.identity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.Ed25519;
import io.mycelium.distribution.trust.SelfSignedCertificates;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ComponentIdentityTest {
  private static final byte[] VOTE = "vote".getBytes(UTF_8);

  private final KeyPair keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
  private final byte[] publicKey = keys.getPublic().getEncoded();
  private final NodeId self = new NodeId(Digest.of(publicKey).hex());
  private boolean admitted = true;

  ComponentIdentityTest() throws GeneralSecurityException {}

  private ComponentIdentity of(String component) {
    Instant now = Instant.parse("2026-01-01T00:00:00Z");
    return new ComponentIdentity(
        new ComponentIdentity.Node(
            List.of(
                SelfSignedCertificates.issue(keys, "node", new byte[1], now, now.plusSeconds(60))),
            this::sign,
            key -> new NodeId(Digest.of(key).hex()),
            _ -> {
              if (!admitted) {
                throw new CertificateException("the node is revoked");
              }
              return self;
            },
            InstantSource.fixed(now)),
        new ComponentId(component));
  }

  private byte[] sign(byte[] message) {
    try {
      Signature signature = Signature.getInstance("Ed25519");
      signature.initSign(keys.getPrivate());
      signature.update(message);
      return signature.sign();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void signature_countsOnlyForItsComponentAndBytes() {
    byte[] signature = of("raft").sign(VOTE);

    assertThat(of("raft").verify(self.value(), VOTE, signature)).isTrue();
    assertThat(of("raft").verify(self.value(), new byte[1], signature)).isFalse();
    assertThat(of("other").verify(self.value(), VOTE, signature)).isFalse();
    assertThat(of("raf").verify(self.value(), "tvote".getBytes(UTF_8), signature)).isFalse();
  }

  @Test
  void signature_ofACardsBytes_isNotTheNodesSignatureOfThem() {
    byte[] card = "mycelium-card-2\0facts".getBytes(UTF_8);

    assertThat(Ed25519.verifies(publicKey, card, sign(card))).isTrue();
    assertThat(Ed25519.verifies(publicKey, card, Arrays.copyOf(of("raft").sign(card), 64)))
        .isFalse();
  }

  @Test
  void certificate_countsOnlyForItsComponentWhileItsNodeIsAdmitted() throws Exception {
    byte[] certificate = of("raft").issue().certificate();

    assertThat(of("raft").nodeOf(certificate)).isEqualTo(self.value());
    assertThat(SelfSignedCertificates.parse(certificate).getPublicKey().getEncoded())
        .isNotEqualTo(publicKey);
    assertThatThrownBy(() -> of("other").nodeOf(certificate)).hasMessageContaining("not attested");
    admitted = false;
    assertThatThrownBy(() -> of("raft").nodeOf(certificate)).hasMessageContaining("revoked");
  }

  @Test
  void certificate_withAKeyThatTheComponentSignedItself_isRefused() throws Exception {
    ComponentIdentity raft = of("raft");
    KeyPair own = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    byte[] node = raft.certificates().getFirst();
    byte[] attestation =
        ByteBuffer.allocate(64 + node.length)
            .put(raft.sign(own.getPublic().getEncoded()), 0, 64)
            .put(node)
            .array();
    byte[] certificate =
        SelfSignedCertificates.issue(own, "raft", attestation, Instant.EPOCH, Instant.EPOCH)
            .getEncoded();

    assertThatThrownBy(() -> raft.nodeOf(certificate)).hasMessageContaining("not attested");
  }
}
