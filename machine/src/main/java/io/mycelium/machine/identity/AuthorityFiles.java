package io.mycelium.machine.identity;

import io.mycelium.audit.proof.Succession;
import io.mycelium.cluster.Authorities;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * The certificate authorities that a fleet directory knows. Once the first was replaced, the file
 * of the endorsement holds a {@link Succession}. Writing it is the one step that changes the
 * machine's trust, and {@code authority.crt} follows it.
 */
public record AuthorityFiles(FleetDirectory fleet) {
  /** The content of the endorsement's file; empty if there is none. */
  public byte[] endorsement() {
    try {
      return Files.exists(fleet.endorsement())
          ? Files.readAllBytes(fleet.endorsement())
          : new byte[0];
    } catch (IOException e) {
      throw new WardenException("%s can't be read: %s".formatted(fleet.endorsement(), e), e);
    }
  }

  /** The last succession; empty while the fleet has its first authority. */
  public Optional<Succession> succession() {
    return Succession.in(endorsement());
  }

  /** All authorities so far. */
  public Authorities authorities() {
    return authorities(endorsement());
  }

  Authorities authorities(byte[] endorsement) {
    return Succession.in(endorsement)
        .map(Succession::authorities)
        .orElseGet(() -> Authorities.of(certificate()));
  }

  /** The digest of the current authority. */
  public String pin() {
    return AuthorityPin.digestOf(authorities().current());
  }

  private X509Certificate certificate() {
    try {
      return IdentityFiles.loadAuthorityCertificate(fleet.authority());
    } catch (IOException e) {
      throw new WardenException(
          "the authority's certificate can't be read: " + OperatorWords.reason(e), e);
    }
  }

  /**
   * Why the machine can't take a succession; empty if it can.
   *
   * @param root the latest root that the caller knows; no root that it has replaced may sign
   */
  public Optional<String> refusal(Succession next, RootOfTrust root) {
    if (!next.authorities().follow(authorities())) {
      return Optional.of("it does not follow this machine's authority");
    }
    return next.fault(fleet.fleet(), fleet.rootPublicKey())
        .or(
            () -> {
              RootOfTrust last = succession().map(own -> own.roots().getLast()).orElse(root);
              return next.roots().containsAll(List.of(root, last))
                  ? Optional.empty()
                  : Optional.of("the root that it names has been replaced");
            });
  }

  /** Takes a succession unless there is a {@link #refusal}, which is returned. */
  public Optional<String> install(Succession next, RootOfTrust root) {
    Optional<String> refusal = refusal(next, root);
    if (refusal.isEmpty()) {
      replace(fleet.endorsement(), draft -> DurableFile.create(draft, next.encoded()));
    }
    settle();
    return refusal;
  }

  /** Makes {@code authority.crt} that of the current authority, also after a crash. */
  public void settle() {
    X509Certificate current = authorities().current();
    if (!current.equals(certificate())) {
      replace(
          fleet.authority().resolve(IdentityFiles.AUTHORITY_CERTIFICATE),
          draft -> IdentityFiles.save(current, draft));
    }
  }

  /** The nodes of a machine and its commands may write at the same time. */
  private void replace(Path file, AtomicFile.Content content) {
    synchronized (AuthorityFiles.class) {
      try {
        AtomicFile.replaceShared(file, content);
        DurableFile.force(fleet.authority());
      } catch (IOException e) {
        throw new WardenException("%s can't be written: %s".formatted(file, e), e);
      }
    }
  }
}
