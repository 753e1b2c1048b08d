package io.mycelium.cli.audit;

import io.mycelium.audit.attest.Attestation;
import io.mycelium.audit.proof.Countersignature;
import io.mycelium.audit.proof.Verdict;
import io.mycelium.cli.base.BaseCommand;
import io.mycelium.cli.client.PublicKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that name the fleet, revocations and witnesses for verifying a log. */
final class ProofOptions {
  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetDemand fleet = new FleetDemand();

  @Option(
      names = "--witness",
      paramLabel = "PUB",
      description = "Requires that the log extends what this witness has signed; can be repeated.")
  private List<Path> witnesses = new ArrayList<>();

  @Option(
      names = "--witnessed",
      paramLabel = "FILE",
      description = "The file of 'audit witness' for each --witness, in the same order.")
  private List<Path> files = new ArrayList<>();

  /** Refuses the options that only an export can meet. */
  void requireNoFileOptions() {
    if (fleet.isGiven()) {
      throw new ParameterException(
          spec.commandLine(), "--root, --authority and --releases apply to a file; name an export");
    }
  }

  /** The same for all options. */
  void requireNone() {
    requireNoFileOptions();
    if (!witnessed().isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "--witness applies to a file here; name an export with --file");
    }
  }

  /** The checkpoints that the witnesses have signed. */
  List<Countersignature> witnessed() {
    if (witnesses.size() != files.size()) {
      throw new ParameterException(
          spec.commandLine(),
          "there are %d of --witness and %d of --witnessed; give each witness's key with its file"
              .formatted(witnesses.size(), files.size()));
    }
    return IntStream.range(0, files.size())
        .mapToObj(i -> AuditWitnessCommand.read(files.get(i), PublicKeys.read(witnesses.get(i))))
        .toList();
  }

  /** Verifies the signature of a proof; refuses one of another fleet. */
  Attestation attestation(Path file, BaseCommand command) {
    return fleet.attestation(file, command);
  }

  /** Verifies an export; refuses one of another fleet. */
  Verdict verify(Path export, List<Countersignature> witnessed, LongConsumer progress) {
    return fleet.verify(export, witnessed, progress);
  }
}
