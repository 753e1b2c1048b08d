package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.audit.attest.Attestation;
import io.mycelium.audit.proof.Countersignature;
import io.mycelium.audit.proof.FleetProof;
import io.mycelium.audit.proof.Verdict;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.fleet.routes.AuditApi.LogVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Verifies the event log of a fleet, running or stopped, an export, or a proof. */
@Command(
    name = "verify",
    description =
        "Checks the event log or an export against its hash chains and signed checkpoints, or a proof from 'audit attest'. Exits with 1 if something was changed, or if a proof has a gap.")
final class AuditVerifyCommand extends FleetCommand {

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description =
          "An export, an archive or a proof; it needs no fleet (default: the fleet's log).")
  private @Nullable Path file;

  @Mixin private final ProofOptions proof = new ProofOptions();
  @Mixin private final SubjectOptions subjects = new SubjectOptions();

  @Option(
      names = "--skip-archives",
      description = "Checks archived and sealed events by their digests, without their files.")
  private boolean skipArchives;

  @Option(
      names = "--allow-missing",
      description = "Names the archives and sealed files that are missing, and checks the rest.")
  private boolean allowMissing;

  @Override
  public Integer call() throws IOException {
    if (file != null && (subjects.isGiven() || Attestation.isIn(file))) {
      return subjects.verify(file, proof, this);
    }
    if (subjects.isGiven()) {
      throw usage("--subject and --log apply to a proof; name the file from 'audit attest'");
    }
    JsonNode answer = file == null ? ofFleet() : ofFile(file);
    LogVerdict verdict = Records.read(answer, LogVerdict.class);
    done(answer, String.join("\n", verdict.summary()));
    if (!output.isForPrograms()) {
      verdict.notes().forEach(note -> print("note: " + note));
    }
    return ExitCodes.of(verdict.intact());
  }

  private JsonNode ofFleet() throws IOException {
    proof.requireNoFileOptions();
    List<Countersignature> witnessed = proof.witnessed();
    JsonNode verdict =
        LocalLog.isNeeded(fleet)
            ? LocalLog.with(
                fleet.data(),
                (log, _) ->
                    verified(
                        read ->
                            log.verdict(FleetProof.FileUse.of(skipArchives, allowMissing), read)))
            : AuditSource.follow(
                fleet.client(),
                AuditApi.VERIFY_LOG
                    .at()
                    .query("skip-archives", skipArchives)
                    .query("allow-missing", allowMissing ? "true" : null),
                err());
    if (witnessed.isEmpty() || !Records.read(verdict, LogVerdict.class).intact()) {
      return verdict;
    }
    Verdict digests =
        FleetExports.withDigests(fleet, witnessed, path -> proof.verify(path, witnessed, _ -> {}));
    if (digests.fault() != null) {
      return Json.MAPPER.valueToTree(digests.facts());
    }
    digests.notes().stream()
        .filter(
            note -> witnessed.stream().map(Countersignature::toString).anyMatch(note::startsWith))
        .forEach(verdict.withArrayProperty("notes")::add);
    return verdict;
  }

  private JsonNode ofFile(Path export) {
    return verified(read -> proof.verify(export, proof.witnessed(), read));
  }

  private JsonNode verified(Function<LongConsumer, Verdict> work) {
    Verdict verdict =
        withProgress(
            "",
            status -> {
              status.accept("0 events read");
              return work.apply(read -> status.accept(read + " events read"));
            });
    return Json.MAPPER.valueToTree(verdict.facts());
  }
}
