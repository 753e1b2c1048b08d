package io.mycelium.cli.audit;

import io.mycelium.api.NodeId;
import io.mycelium.audit.attest.Attestation;
import io.mycelium.audit.proof.Countersignature;
import io.mycelium.audit.proof.Demands;
import io.mycelium.audit.proof.ExportReader;
import io.mycelium.audit.proof.FleetTrust;
import io.mycelium.audit.proof.Verdict;
import io.mycelium.audit.proof.Verifier;
import io.mycelium.cli.base.BaseCommand;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.RevokedNode;
import io.mycelium.distribution.source.StatementFile;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that say whose signatures an export or a proof needs. */
final class FleetDemand {
  @Option(
      names = "--root",
      paramLabel = "DIGEST",
      converter = DigestConverter.class,
      description = "Requires that the file comes from the fleet with this root key.")
  private @Nullable Digest root;

  @Option(
      names = "--authority",
      paramLabel = "DIGEST",
      converter = DigestConverter.class,
      description = "Requires that the file comes from the fleet with this certificate authority.")
  private @Nullable Digest authority;

  @Option(
      names = "--releases",
      paramLabel = "PATH",
      description =
          "A newer export, or the folder of 'release export'. If it lists a node's key as revoked, whatever that key signed after the revocation is rejected.")
  private @Nullable Path releases;

  /** Reads a whole digest: a forger could match a short one. */
  static final class DigestConverter implements ITypeConverter<Digest> {
    @Override
    public Digest convert(String value) {
      try {
        return Digest.ofHex(value.strip().toLowerCase(Locale.ROOT));
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(
            "'%s' is not %d hexadecimal digits; 'mycelium audit verify' on the fleet prints them"
                .formatted(value, Digest.HEX_LENGTH));
      }
    }
  }

  boolean isGiven() {
    return root != null || authority != null || releases != null;
  }

  /** Verifies an export; refuses one of another fleet. */
  Verdict verify(Path export, List<Countersignature> witnessed, LongConsumer progress) {
    try (ExportReader reader = ExportReader.open(export)) {
      FleetTrust trust = reader.header().trust();
      demand(export, trust);
      Map<NodeId, Instant> revoked =
          releases == null ? Map.of() : revokedIn(releases, export, trust, progress);
      return Verifier.ofFile(export, new Demands(revoked, witnessed), progress);
    } catch (AuditException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Verifies the signature of a proof. Anybody can sign one, so a digest is required. */
  Attestation attestation(Path file, BaseCommand command) {
    if (root == null && authority == null) {
      throw command.usage(
          "a proof needs --root DIGEST or --authority DIGEST, since anybody can sign one; ask the fleet's operator, for whom 'mycelium audit attest' has printed it");
    }
    try (InputStream in = Files.newInputStream(file)) {
      Attestation proof = ProofReport.read(file.toString(), in);
      demand(file, proof.trust());
      // The thief of a key can give a proof any date, so no date excuses a revoked signer.
      if (releases != null
          && revokedIn(releases, file, proof.trust(), _ -> {}).containsKey(proof.signer())) {
        throw new RefusedException(
            "%s is NOT VERIFIED: its signer, node %s, has been revoked; have the fleet attest the result again"
                .formatted(file, proof.signer().shortForm()));
      }
      return proof;
    } catch (IOException e) {
      throw new RefusedException(
          "%s can't be read: %s".formatted(file, RefusedException.reason(e)), e);
    } catch (AuditException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  private void demand(Path export, FleetTrust trust) {
    if (root != null && !root.hex().equals(trust.root().id().hex())) {
      throw new RefusedException(
          "%s is of the fleet with the root %s, not %s".formatted(export, trust.root().id(), root));
    }
    if (authority != null && !trust.hasHad(authority)) {
      throw new RefusedException(
          "%s is of the fleet with the authority %s, not %s"
              .formatted(export, trust.authorityDigest(), authority));
    }
    if (root != null && authority == null && !trust.isEndorsed()) {
      throw new RefusedException(
          "%s names the root %s, but that key has not signed the authority of its nodes, so anybody could have written it; give the digest of the fleet's certificate authority with --authority"
              .formatted(export, root));
    }
  }

  private Map<NodeId, Instant> revokedIn(
      Path newer, Path export, FleetTrust trust, LongConsumer progress) {
    if (Files.isDirectory(newer) || newer.endsWith(StatementFile.NAME)) {
      return undated(
          Files.isDirectory(newer) ? newer.resolve(StatementFile.NAME) : newer, export, trust);
    }
    Verdict verdict = Verifier.ofFile(newer, progress);
    if (verdict.fault() != null) {
      throw new RefusedException(
          "%s, which --releases names, is NOT INTACT: %s"
              .formatted(newer, Verdict.printable(verdict.fault().toString())));
    }
    if (!verdict.trust().hasHad(trust.authorityDigest())) {
      throw new RefusedException(
          "%s is of the fleet with the authority %s, but %s has %s"
              .formatted(
                  export, trust.authorityDigest(), newer, verdict.trust().authorityDigest()));
    }
    return verdict.revoked();
  }

  /** Statements have no times, so a node that they revoke counts as revoked from the start. */
  private Map<NodeId, Instant> undated(Path file, Path export, FleetTrust trust) {
    ReleaseLog log;
    try {
      log = StatementFile.read(file, trust.root().id());
    } catch (IOException | VerificationException e) {
      throw new RefusedException(
          "%s is not a release log of the fleet that wrote %s: %s"
              .formatted(file, export, e.getMessage()),
          e);
    }
    if (authority == null && !trust.isEndorsedUnder(log.root())) {
      throw new RefusedException(
          "the root key that signed the certificate authority of %s has been replaced since; give the digest of that authority with --authority"
              .formatted(export));
    }
    return log.revokedNodes().stream()
        .collect(Collectors.toMap(RevokedNode::node, _ -> Instant.EPOCH));
  }
}
