package io.mycelium.cluster;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The certificate authorities that a fleet has had. The last one may certify any key. A certificate
 * of an earlier one counts only for a node that the fleet had when it got the last, so the key of
 * an earlier authority admits nobody.
 *
 * @param all the oldest first; each has another name
 * @param members the ids of the nodes that keep an earlier certificate of either kind
 * @param workers the ids of the nodes that keep only that of a worker
 */
public record Authorities(List<X509Certificate> all, Set<String> members, Set<String> workers) {
  /** Copies the collections. */
  public Authorities {
    all = List.copyOf(all);
    members = Set.copyOf(members);
    workers = Set.copyOf(workers);
  }

  /** The authorities of a fleet that has never replaced its own. */
  public static Authorities of(X509Certificate only) {
    return new Authorities(List.of(only), Set.of(), Set.of());
  }

  /** The authority that issues certificates now. */
  public X509Certificate current() {
    return all.getLast();
  }

  /** The authority that a certificate names as its issuer; does not validate it. */
  public Optional<X509Certificate> issuerOf(X509Certificate node) {
    return all.stream()
        .filter(each -> each.getSubjectX500Principal().equals(node.getIssuerX500Principal()))
        .findFirst();
  }

  /** Whether these include the earlier authorities, and end with a new one. */
  public boolean follow(Authorities earlier) {
    return all.containsAll(earlier.all) && !earlier.all.contains(current());
  }

  /** Refuses a certificate that PKIX accepts under one of the authorities, but that is void. */
  void requireStanding(String fleet, X509Certificate node) throws CertificateException {
    if (all.size() == 1) {
      return;
    }
    X509Certificate issuer = issuerOf(node).orElse(current());
    try {
      // PKIX would also take a chain in which an earlier authority certifies the current name.
      node.verify(issuer.getPublicKey());
    } catch (GeneralSecurityException e) {
      throw new CertificateException("no authority of the fleet has signed the certificate", e);
    }
    String id = NodeIdentity.nodeIdOf(node.getPublicKey());
    if (!issuer.equals(current())
        && !members.contains(id)
        && !(workers.contains(id) && NodeCertificates.isOfWorker(fleet, node))) {
      throw new CertificateException(
          "the certificate of node %s is of a replaced authority, and the fleet did not have that node then"
              .formatted(id));
    }
  }
}
