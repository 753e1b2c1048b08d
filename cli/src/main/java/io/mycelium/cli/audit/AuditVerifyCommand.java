package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.audit.proof.Countersignature;
import io.mycelium.audit.proof.Verdict;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.Ticker;
import io.mycelium.fleet.routes.AuditApi;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Verifies the event log of a fleet, running or stopped, or an export. */
@Command(
    name = "verify",
    description =
        "Checks the event log or an export against its hash chains and signed checkpoints. Exits"
            + " with 1 if something was changed.",
    mixinStandardHelpOptions = true)
final class AuditVerifyCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();
  @Mixin private final OutputOptions output = new OutputOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "An export or an archive; it needs no fleet (default: the fleet's log).")
  private @Nullable Path file;

  @Mixin private final ProofOptions proof = new ProofOptions();

  @Option(
      names = "--skip-archives",
      description = "Checks archived events by their digests, without the archive files.")
  private boolean skipArchives;

  @Override
  public Integer call() throws IOException {
    JsonNode verdict = file == null ? ofFleet() : ofFile(file);
    String summary =
        verdict
            .path("summary")
            .valueStream()
            .map(JsonNode::asText)
            .collect(Collectors.joining("\n"));
    PrintWriter out = spec.commandLine().getOut();
    out.println(output.done(verdict, summary));
    if (!output.isForPrograms()) {
      verdict.path("notes").forEach(note -> out.println("note: " + note.asText()));
    }
    return verdict.path("intact").asBoolean() ? ExitCodes.DONE : ExitCodes.FAILED;
  }

  private JsonNode ofFleet() throws IOException {
    proof.requireNoFileOptions();
    List<Countersignature> witnessed = proof.witnessed();
    JsonNode verdict =
        LocalLog.isNeeded(fleet)
            ? LocalLog.with(
                fleet.data(), (log, _) -> withProgress(read -> log.verdict(skipArchives, read)))
            : AuditSource.follow(
                fleet.client(),
                AuditApi.VERIFY_LOG.at().query("skip-archives", skipArchives),
                spec.commandLine().getErr());
    if (witnessed.isEmpty() || !verdict.path("intact").asBoolean()) {
      return verdict;
    }
    Verdict digests =
        FleetExports.withDigests(fleet, witnessed, path -> proof.verify(path, witnessed, _ -> {}));
    if (digests.fault() != null) {
      return Json.MAPPER.valueToTree(digests.facts());
    }
    digests.notes().stream()
        .filter(note -> note.startsWith("witness "))
        .forEach(verdict.withArrayProperty("notes")::add);
    return verdict;
  }

  private JsonNode ofFile(Path export) {
    return withProgress(read -> proof.verify(export, proof.witnessed(), read));
  }

  private JsonNode withProgress(Function<LongConsumer, Verdict> work) {
    PrintWriter err = spec.commandLine().getErr();
    Verdict verdict =
        Ticker.during(
            status -> {
              status.accept("0 events read");
              return work.apply(read -> status.accept(read + " events read"));
            },
            new ProgressLines(err, ""));
    return Json.MAPPER.valueToTree(verdict.facts());
  }
}
