package io.mycelium.machine.identity;

import io.mycelium.audit.proof.RootChain;
import io.mycelium.audit.proof.Succession;
import io.mycelium.cluster.Authorities;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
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

  /** Whether the machine has had the authority with this digest. */
  public boolean hasHad(String pin) {
    return authorities().all().stream().map(AuthorityPin::digestOf).anyMatch(pin::equals);
  }

  /** Stores a verified root, unless the machine knows one that is as new. */
  public void remember(RootOfTrust root) {
    synchronized (AuthorityFiles.class) {
      if (seenRoot().filter(seen -> seen.version() >= root.version()).isEmpty()) {
        byte[] json = Json.write(SeenRoot.of(root)).getBytes(StandardCharsets.UTF_8);
        replace(rootFile(), draft -> DurableFile.create(draft, json));
      }
    }
  }

  private Path rootFile() {
    return fleet.authority().resolve(SeenRoot.FILE);
  }

  private Optional<SeenRoot> seenRoot() {
    return PrivateFiles.read(rootFile(), SeenRoot.class);
  }

  /**
   * Why these roots do not continue from the newest that the machine knows; empty if they do.
   *
   * @param root the latest root that the caller knows
   */
  public Optional<String> refusal(RootChain chain, RootOfTrust root) {
    SeenRoot known =
        seenRoot().filter(seen -> seen.version() > root.version()).orElse(SeenRoot.of(root));
    if (chain.roots().stream().map(SeenRoot::of).anyMatch(known::equals)) {
      return Optional.empty();
    }
    return Optional.of(
        chain.oldest() > known.version()
            ? "it begins with root %d, and this machine knows only root %d; copy %s from a member that you trust"
                .formatted(chain.oldest(), known.version(), rootFile())
            : "the root that it names has been replaced; run 'mycelium keys replace authority' on a member, but if a restore has undone the rotation to root %d, repeat that, or delete %s"
                .formatted(known.version(), rootFile()));
  }

  /** Why a succession is not the word of the newest root that the machine knows, or a later one. */
  public Optional<String> fault(Succession next, RootOfTrust root) {
    return next.fault(fleet.fleet(), fleet.rootPublicKey()).or(() -> refusal(next.chain(), root));
  }

  /** Why the machine can't take a succession; empty if it can. */
  public Optional<String> refusal(Succession next, RootOfTrust root) {
    return fault(next, root)
        .or(
            () ->
                next.authorities().follow(authorities())
                    ? Optional.empty()
                    : Optional.of(
                        "it lacks this machine's authority, as after a restore; copy %s to a running member, and run 'mycelium keys replace authority --include COPY' there"
                            .formatted(fleet.endorsement())));
  }

  /** Takes a succession unless there is a refusal, which is returned. */
  public Optional<String> install(Succession next, RootOfTrust root) {
    Optional<String> refusal = refusal(next, root);
    if (refusal.isEmpty()) {
      remember(next.root());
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
