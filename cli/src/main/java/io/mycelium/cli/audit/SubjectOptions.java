package io.mycelium.cli.audit;

import io.mycelium.audit.attest.Attestation;
import io.mycelium.audit.proof.ExportReader;
import io.mycelium.audit.replay.ProvenanceCheck;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code audit verify} that compare a proof with files and with an export. */
final class SubjectOptions {
  @Option(
      names = "--subject",
      paramLabel = "FILE",
      description =
          "Requires that this file is a result of the proof, and the one of its name if there is such; can be repeated.")
  private List<Path> subjects = new ArrayList<>();

  @Option(
      names = "--log",
      paramLabel = "EXPORT",
      description = "Requires that the proof's steps agree with this export of the event log.")
  private @Nullable Path log;

  boolean isGiven() {
    return !subjects.isEmpty() || log != null;
  }

  /** Verifies a proof and prints its history; returns the exit code. */
  int verify(Path file, ProofOptions options, OutputCommand command) {
    if (log == null && !options.witnessed().isEmpty()) {
      throw command.usage("--witness applies to an export; name one with --log");
    }
    Attestation proof = options.attestation(file, command);
    Map<String, List<String>> matched = new LinkedHashMap<>();
    for (Path subject : subjects) {
      String digest = AuditWhyCommand.digestOf(subject, command);
      matched.put(
          subject.toString(), new SubjectMatch(subject, digest).namesIn(file, proof.history()));
    }
    ProofReport report = new ProofReport(proof, matched);
    List<String> unproved = new ArrayList<>(report.unproved());
    if (subjects.isEmpty()) {
      unproved.add("that your file is this result; name it with --subject");
    }
    List<String> closing = new ArrayList<>();
    if (log != null) {
      int listed = compare(file, proof, log, options, command);
      closing.add("The steps and releases agree with " + log + ".");
      if (listed > 0) {
        unproved.add(
            "that the log has all files of %d of the steps, which use stored lists or are erasable"
                .formatted(listed));
      }
    }
    unproved.forEach(limit -> closing.add("Not proved: " + limit + "."));
    String names =
        matched.entrySet().stream()
            .map(each -> each.getKey() + " as " + SubjectMatch.listed(each.getValue()))
            .collect(Collectors.joining(", "));
    String verdict = proof.history().allGaps().isEmpty() ? "verified: " : "";
    return report.print(
        command,
        verdict + file + (names.isEmpty() ? " is signed by the fleet" : " is about " + names),
        closing);
  }

  private static int compare(
      Path file, Attestation proof, Path export, ProofOptions options, OutputCommand command) {
    var verdict =
        command.withProgress(
            "",
            status ->
                options.verify(
                    export, options.witnessed(), read -> status.accept(read + " events verified")));
    try (ExportReader reader = ExportReader.open(export)) {
      if (verdict.fault() != null) {
        throw new RefusedException("%s is NOT INTACT: %s".formatted(export, verdict.fault()));
      }

      return command.withProgress(
          "",
          status -> {
            status.accept("comparing the steps");
            return ProvenanceCheck.against(proof.history(), reader, verdict.trust().root());
          });
    } catch (AuditException e) {
      throw new RefusedException(
          "%s is NOT VERIFIED by %s: %s".formatted(file, export, e.getMessage()), e);
    }
  }
}
