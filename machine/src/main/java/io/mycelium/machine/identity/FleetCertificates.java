package io.mycelium.machine.identity;

import io.mycelium.actors.version.FleetKeys;
import io.mycelium.api.NodeId;
import io.mycelium.cluster.NodeCertificates;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.function.Predicate;

/** Decides who belongs to the fleet, by the certificates of its authority and by its cluster. */
public final class FleetCertificates implements FleetKeys {
  private final NodeCertificates certificates;
  private final Predicate<NodeId> members;

  /**
   * The keys of a fleet.
   *
   * @param members whether a node is a member or a worker now
   */
  public FleetCertificates(NodeCertificates certificates, Predicate<NodeId> members) {
    this.certificates = certificates;
    this.members = members;
  }

  @Override
  public String fleet() {
    return certificates.fleet();
  }

  @Override
  public Certified certified(byte[] certificate, Instant at) {
    try {
      return new Certified.By(certificates.keyOfMemberOrWorker(certificate, at));
    } catch (CertificateException e) {
      return new Certified.Not(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public boolean isMember(NodeId node) {
    return members.test(node);
  }
}
