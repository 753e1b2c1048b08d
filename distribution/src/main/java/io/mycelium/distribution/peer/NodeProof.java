package io.mycelium.distribution.peer;

import io.mycelium.api.NodeId;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/** Identifies the node of a certificate that the fleet's authority has issued. */
@FunctionalInterface
public interface NodeProof {
  /**
   * The node whose key the certificate holds.
   *
   * @throws CertificateException if that node may not take part in this fleet
   */
  NodeId nodeOf(X509Certificate certificate) throws CertificateException;
}
