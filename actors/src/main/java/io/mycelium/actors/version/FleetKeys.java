package io.mycelium.actors.version;

import io.mycelium.api.NodeId;
import java.security.PublicKey;
import java.time.Instant;

/** The fleet's authority and members, for verifying the signatures of nodes. */
public interface FleetKeys {
  /** The id of the fleet. */
  String fleet();

  /**
   * Verifies a certificate against the fleet's authority, and returns its key.
   *
   * @param certificate X.509, DER
   * @param at the time at which the certificate must be valid
   */
  Certified certified(byte[] certificate, Instant at);

  /** Whether the node is a member now. */
  boolean isMember(NodeId node);

  /** The result of verifying a certificate. */
  sealed interface Certified {
    /** The fleet's authority has certified this key. */
    record By(PublicKey key) implements Certified {}

    /** The certificate is refused; the reason is human-readable. */
    record Not(String reason) implements Certified {}
  }
}
