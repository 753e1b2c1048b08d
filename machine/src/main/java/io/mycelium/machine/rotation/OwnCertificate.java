package io.mycelium.machine.rotation;

import io.mycelium.cluster.MutualTls;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.join.CertificateRenewal;
import java.time.InstantSource;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the trust and the certificate of a running node those of its directory. Calls block. */
public record OwnCertificate(FleetDirectory fleet, String name, String host, MutualTls tls) {
  private static final Logger LOG = LoggerFactory.getLogger(OwnCertificate.class);

  // Two locks, because a renewal may wait for members that are off.
  private static final Object TRUSTING = new Object();
  private static final Object RENEWING = new Object();

  /** Trusts the authorities that the directory has now. */
  public void trust() {
    synchronized (TRUSTING) {
      AuthorityFiles files = new AuthorityFiles(fleet);
      files.settle();
      tls.trust(files.authorities());
    }
  }

  /** The same, and renews the certificate if that is due, here or at one of the members. */
  public void renew(List<FleetMember> members) {
    trust();
    synchronized (RENEWING) {
      new CertificateRenewal(fleet, name, host, InstantSource.system())
          .renewIfDue(members)
          .ifPresent(
              certificate -> {
                trust();
                tls.renewed(certificate);
                LOG.info(
                    "renewed the certificate; it expires at {}",
                    certificate.getNotAfter().toInstant());
              });
    }
  }
}
