package io.mycelium.machine.join;

import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.PinnedPost;
import io.mycelium.machine.settings.LinkSettings;
import java.io.IOException;
import java.net.URI;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Gets a node a new certificate before the old one expires, and when its host or the authority has
 * changed.
 */
public record CertificateRenewal(
    FleetDirectory fleet, String name, String host, InstantSource clock) {
  /**
   * Renews the certificate and stores it, if that is due. Blocks.
   *
   * @param members of which one with the authority's key is asked, unless this machine has it
   * @throws WardenException if none could renew it
   */
  public Optional<X509Certificate> renewIfDue(List<FleetMember> members) {
    NodeIdentity identity = fleet.identity(name);
    if (!identity.isDue(clock.instant())
        && !identity.isOfReplacedAuthority()
        && identity.host().equals(host)) {
      return Optional.empty();
    }
    try {
      X509Certificate renewed =
          !identity.isWorker() && IdentityFiles.hasAuthority(fleet.authority())
              ? IdentityFiles.loadAuthority(fleet.fleet(), fleet.authority())
                  .admit(
                      identity.certificate().getPublicKey(),
                      host,
                      clock.instant(),
                      new SecureRandom())
              : fromAny(issuers(members, identity), identity);
      AtomicFile.replace(
          IdentityFiles.nodeCertificate(fleet.node(name)),
          draft -> IdentityFiles.save(renewed, draft));
      return Optional.of(renewed);
    } catch (IOException | ApiException e) {
      throw new WardenException(
          "the certificate of %s, which expires at %s, can't be renewed: %s"
              .formatted(name, identity.end(), e.getMessage()),
          e);
    }
  }

  /** The roster may not say yet which machine has the key of a new authority. */
  private static List<String> issuers(List<FleetMember> members, NodeIdentity identity) {
    return identity.isOfReplacedAuthority() && !members.isEmpty()
        ? members.stream()
            .filter(each -> !each.removed() && !each.api().isEmpty())
            .sorted(Comparator.comparing(each -> !each.authority()))
            .map(FleetMember::api)
            .toList()
        : Admission.authorities(members);
  }

  private X509Certificate fromAny(List<String> authorities, NodeIdentity identity)
      throws IOException {
    List<String> failures = new ArrayList<>();
    for (String authority : authorities) {
      try {
        return from(authority, identity);
      } catch (IOException | CertificateException e) {
        failures.add("%s (%s)".formatted(authority, e.getMessage()));
      }
    }
    throw new IOException(
        "it needs a machine with the authority's key; tried " + String.join(", ", failures));
  }

  private X509Certificate from(String authority, NodeIdentity identity)
      throws IOException, CertificateException {
    X509Certificate current = identity.authorities().current();
    long now = clock.millis();
    byte[] signature =
        JoinMessages.sign(identity.key(), JoinMessages.renewalStatement(fleet.fleet(), host, now));
    PinnedPost.Answer answer =
        new PinnedPost(AuthorityPin.digestOf(current), LinkSettings.egressOf(fleet))
            .send(
                URI.create(authority + JoinMessages.RENEW.name().path()),
                new JoinMessages.Renewal(
                    NodeCertificates.encoded(identity.certificate()), host, now, signature));
    if (!answer.isOk()) {
      throw new IOException(answer.message());
    }
    byte[] renewed = answer.as(JoinMessages.Renewed.class).certificate();
    NodeCertificates certificates = new NodeCertificates(fleet.fleet(), current);
    PublicKey key =
        identity.isWorker()
            ? certificates.keyOfMemberOrWorker(renewed, clock.instant())
            : certificates.keyOf(renewed, clock.instant());
    if (!key.equals(identity.certificate().getPublicKey())) {
      throw new CertificateException("the certificate is for another key");
    }
    return NodeCertificates.decoded(renewed);
  }
}
