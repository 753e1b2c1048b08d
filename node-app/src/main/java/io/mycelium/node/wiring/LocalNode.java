package io.mycelium.node.wiring;

import io.mycelium.actors.spore.CardSigner;
import io.mycelium.api.NodeId;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.machine.identity.Expulsion;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.MemberSettings;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.machine.warden.KeptPort;
import java.time.Instant;

/**
 * The node that runs in this process.
 *
 * @param directory the fleet directory of its machine
 * @param rootKey the fleet's root key
 * @param expulsion acts on revoked nodes
 */
public record LocalNode(
    FleetDirectory directory,
    String name,
    NodeId id,
    NodeIdentity identity,
    NodeAddress address,
    PublicKeySet rootKey,
    MutualTls tls,
    Expulsion expulsion) {
  /** The node with these settings. Reads the root key. */
  public static LocalNode of(
      FleetDirectory directory, MemberSettings settings, MutualTls tls, Expulsion expulsion) {
    return new LocalNode(
        directory,
        settings.name(),
        new NodeId(settings.identity().nodeId()),
        settings.identity(),
        settings.address(),
        directory.rootPublicKeyFor(settings.name()),
        tls,
        expulsion);
  }

  /** Signs with the node's key. */
  public CardSigner signer() {
    return CardSigner.of(identity.certificate().getPublicKey(), identity.key());
  }

  /** Verifies the certificates of the fleet's nodes. */
  public NodeCertificates certificates() {
    return new NodeCertificates(identity.fleet(), tls::authorities);
  }

  /** The end of the node's current certificate. */
  public Instant certificateEnd() {
    return tls.certificate().getNotAfter().toInstant();
  }

  /** The port that the node's API had before. */
  public KeptPort keptPort() {
    return new KeptPort(directory.root(), name);
  }
}
