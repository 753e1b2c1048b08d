package io.mycelium.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.audit.attest.Attestation;
import io.mycelium.audit.proof.FleetTrust;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.operator.RefusedException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Has a member sign the history of one result. */
@Command(
    name = "attest",
    description =
        "Writes the signed history of one result, as SLSA provenance that needs no fleet. Exits with 1 if the history has a gap.",
    customSynopsis = {
      "mycelium audit attest FILE|DIGEST --out PROOF [OPTIONS]",
      "   or: mycelium audit attest task|run ID --out PROOF [OPTIONS]"
    })
final class AuditAttestCommand extends FleetCommand {
  @Parameters(
      arity = "1..2",
      paramLabel = "RESULT",
      description =
          "A local file or its SHA-256; or 'task' or 'run' and an id, for all its outputs.")
  private List<String> result = new ArrayList<>();

  @Option(
      names = "--out",
      required = true,
      paramLabel = "PROOF",
      description = "The file to create; an existing file is never overwritten.")
  private Path out = Path.of("");

  @Option(names = "--no-arguments", description = "Leaves out the arguments of all steps.")
  private boolean noArguments;

  @Option(
      names = "--stop-at-uploads",
      description = "Takes an uploaded file as a first input, even if a task made equal content.")
  private boolean stopAtUploads;

  @Override
  public Integer call() throws IOException {
    Path target = AuditExportCommand.newFile(out);
    AuditQuery query = checked(this::query);
    JsonNode answer = AuditSource.follow(fleet.client(), AuditSource.call(query), err());
    byte[] bytes = (Json.write(answer.path("proof")) + "\n").getBytes(UTF_8);
    Attestation proof = ProofReport.read("the node's answer", new ByteArrayInputStream(bytes));
    write(target, bytes);
    answer.path("notes").forEach(note -> note("note: " + TerminalText.line(note.asText())));
    FleetTrust trust = proof.trust();
    String fingerprint =
        trust.isEndorsed()
            ? "--root " + trust.root().id().hex()
            : "--authority " + trust.authorityDigest().hex();
    return new ProofReport(proof)
        .print(
            this,
            "wrote %s, %d KiB".formatted(target, Math.ceilDiv(bytes.length, 1024)),
            List.of("Send this by another way, for 'mycelium audit verify': " + fingerprint));
  }

  /** Refuses a file that somebody has created meanwhile. */
  static void write(Path target, byte[] bytes) {
    try {
      DurableFile.force(Files.write(target, bytes, StandardOpenOption.CREATE_NEW));
    } catch (IOException e) {
      throw new RefusedException(
          "%s was not written: %s".formatted(target, RefusedException.reason(e)), e);
    }
  }

  private AuditQuery query() {
    boolean isFile = result.size() == 1 || result.getFirst().matches("files?");
    if (!isFile && !result.getFirst().matches("(task|run)s?")) {
      throw new IllegalArgumentException(
          "'%s' is none of FILE, 'task ID' and 'run ID'".formatted(String.join(" ", result)));
    }
    String name = isFile ? AuditWhyCommand.digest(result.getLast(), this) : result.getLast();
    // The node takes the asker from the token.
    Principal asker = new Principal("", Role.VIEWER);
    return new AuditQuery.Attest(isFile, name, !noArguments, !stopAtUploads, asker);
  }
}
