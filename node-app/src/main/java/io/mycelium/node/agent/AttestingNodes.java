package io.mycelium.node.agent;

import io.mycelium.api.NodeId;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.peer.NodeProof;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Predicate;

/**
 * Judges the node's certificate within a component's TLS credentials. Those last as long as their
 * slot, so the certificate may have expired and been renewed since.
 *
 * @param connected whether a node is in the fleet now, for which it needs a valid certificate
 */
record AttestingNodes(
    NodeCertificates fleet, MutualTls tls, Predicate<NodeId> connected, InstantSource clock)
    implements NodeProof {
  @Override
  public NodeId nodeOf(X509Certificate certificate) throws CertificateException {
    NodeId node = new NodeId(NodeIdentity.nodeIdOf(certificate.getPublicKey()));
    Instant at = connected.test(node) ? certificate.getNotBefore().toInstant() : clock.instant();
    var _ = fleet.keyOfMemberOrWorker(certificate.getEncoded(), at);
    return new NodeId(tls.admittedOf(certificate));
  }
}
