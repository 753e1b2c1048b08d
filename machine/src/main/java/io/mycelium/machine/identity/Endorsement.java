package io.mycelium.machine.identity;

import io.mycelium.audit.proof.FleetTrust;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.security.cert.X509Certificate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The root's signature of the certificate authority, in a fleet directory. */
public final class Endorsement {
  private static final Logger LOG = LoggerFactory.getLogger(Endorsement.class);

  private Endorsement() {}

  /** Signs the authority of a fleet once, if the root key is in its directory and not encrypted. */
  public static void createIn(FleetDirectory fleet) {
    if (Files.exists(fleet.endorsement())) {
      return;
    }
    try {
      SigningKey root = KeyFiles.readPrivate(fleet.rootKey());
      if (root.publicKeys().equals(fleet.rootPublicKey())) {
        X509Certificate authority =
            IdentityFiles.loadAuthorityCertificate(fleet.endorsement().resolveSibling(""));
        DurableFile.replace(fleet.endorsement(), FleetTrust.endorse(authority, root));
      }
    } catch (IOException e) {
      LOG.debug("the certificate authority is not endorsed; exports say so", e);
    }
  }

  /** The trust of a fleet directory. */
  public static FleetTrust trustOf(FleetDirectory fleet) {
    AuthorityFiles files = new AuthorityFiles(fleet);
    byte[] endorsement = files.endorsement();
    return new FleetTrust(
        fleet.fleet(),
        fleet.rootPublicKey(),
        files.authorities(endorsement).current(),
        endorsement);
  }
}
