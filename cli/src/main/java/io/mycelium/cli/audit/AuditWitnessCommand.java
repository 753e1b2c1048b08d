package io.mycelium.cli.audit;

import io.mycelium.audit.proof.Checkpoint;
import io.mycelium.audit.proof.Countersignature;
import io.mycelium.audit.proof.Verdict;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.keys.PrivateKeys;
import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Countersigns a checkpoint outside of the fleet. The last signature is the only state. */
@Command(
    name = "witness",
    description =
        "Countersigns the latest checkpoint of the event log, if it extends the checkpoint that this witness signed last. Needs no key of the fleet.")
public final class AuditWitnessCommand extends FleetCommand {
  private final PrivateKeys keys;

  @Mixin private final FleetDemand demand = new FleetDemand();

  @Parameters(
      paramLabel = "FILE",
      description =
          "The file that holds this witness's last signature, and gets the new one. Keep it, and hand out copies.")
  private Path file = Path.of("");

  @Option(
      names = "--key",
      paramLabel = "KEY",
      required = true,
      description = "The witness's private key.")
  private Path key = Path.of("");

  @Option(
      names = "--file",
      paramLabel = "EXPORT",
      description = "Reads an export instead of a fleet.")
  private @Nullable Path export;

  public AuditWitnessCommand(PrivateKeys keys) {
    this.keys = keys;
  }

  @Override
  public Integer call() throws IOException {
    SigningKey witness = keys.read(key);
    List<Countersignature> last =
        Files.exists(file) ? List.of(read(file, witness.publicKeys())) : List.of();
    Function<Path, Verdict> verify =
        path ->
            withProgress(
                "",
                status -> demand.verify(path, last, read -> status.accept(read + " events read")));
    Verdict verdict =
        export == null ? FleetExports.withDigests(fleet, last, verify) : verify.apply(export);
    if (verdict.fault() != null) {
      throw new RefusedException(
          "nothing was signed: %s. Keep %s as evidence; to witness the log as it is now, name a new file"
              .formatted(Verdict.printable(verdict.fault().toString()), file));
    }
    Checkpoint checkpoint = verdict.lastGood();
    if (checkpoint == null || last.stream().anyMatch(before -> before.size() > checkpoint.size())) {
      throw new RefusedException(
          "nothing was signed, because no node has signed a new checkpoint yet; see 'mycelium audit checkpoints', and try again");
    }
    Instant now = Instant.ofEpochMilli(InstantSource.system().millis());
    try {
      DurableFile.replace(file, Countersignature.sign(verdict.trust(), checkpoint, now, witness));
    } catch (IOException e) {
      throw Refusals.cannotBe("written", file, e);
    }
    if (last.isEmpty()) {
      note("note: %s is new, so the log was compared with no earlier signature".formatted(file));
    }
    String authority = verdict.trust().authorityDigest().hex();
    Map<String, Object> facts =
        Map.of(
            "events",
            checkpoint.size(),
            "merkle-root",
            checkpoint.root().hex(),
            "authority",
            authority,
            "at",
            now.toString());
    return done(
        new Resource(witness.id().hex(), facts),
        "signed the first %d events of the fleet with the authority %s"
            .formatted(checkpoint.size(), authority));
  }

  /** The signature in a witness's file. */
  static Countersignature read(Path file, PublicKeySet witness) {
    try (InputStream in = Files.newInputStream(file)) {
      return Countersignature.verify(in.readNBytes(Countersignature.MAX_BYTES), witness);
    } catch (IOException e) {
      throw Refusals.cannotBe("read", file, e);
    } catch (VerificationException | CborException e) {
      throw new RefusedException(
          "%s was not written by 'mycelium audit witness' with key %s: %s"
              .formatted(file, witness.id().shortForm(), e.getMessage()),
          e);
    }
  }
}
