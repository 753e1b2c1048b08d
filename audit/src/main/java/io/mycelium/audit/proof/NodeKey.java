package io.mycelium.audit.proof;

import io.mycelium.actors.spore.CardSigner;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.reputation.NodeSignature;

/**
 * The key with which a node signs checkpoints and exports.
 *
 * @param signer signs
 * @param certificate the node's certificate, in DER
 */
public record NodeKey(CardSigner signer, byte[] certificate) {
  /** The key of a node. */
  public static NodeKey of(NodeIdentity node) {
    return new NodeKey(
        CardSigner.of(node.certificate().getPublicKey(), node.key()),
        NodeCertificates.encoded(node.certificate()));
  }

  byte[] sign(String domain, byte[] payload) {
    return NodeSignature.sign(domain, payload, signer.publicKey(), signer::sign);
  }
}
