package io.mycelium.node.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.NodeId;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class AttestingNodesTest {
  @Test
  void expiredCertificate_attestsOnlyWhileItsNodeIsConnected() throws CertificateException {
    SecureRandom random = new SecureRandom();
    Instant start = Instant.parse("2026-03-01T12:00:00Z");
    FleetAuthority authority = FleetAuthority.create("test", start, random);
    KeyPair keys = FleetAuthority.newKeyPair(random);
    X509Certificate certificate = authority.admit(keys.getPublic(), "127.0.0.1", start, random);
    NodeIdentity node =
        new NodeIdentity("test", keys.getPrivate(), certificate, authority.certificate());
    Set<NodeId> connected = new HashSet<>();
    AttestingNodes nodes =
        new AttestingNodes(
            new NodeCertificates("test", authority.certificate()),
            new MutualTls(node, _ -> true),
            connected::contains,
            InstantSource.fixed(node.end().plusSeconds(1)));

    assertThatThrownBy(() -> nodes.nodeOf(certificate)).isInstanceOf(CertificateException.class);
    connected.add(new NodeId(node.nodeId()));
    assertThat(nodes.nodeOf(certificate).value()).isEqualTo(node.nodeId());
  }
}
