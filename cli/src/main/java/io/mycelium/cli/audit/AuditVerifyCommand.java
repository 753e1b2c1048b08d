package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.audit.proof.ExportReader;
import io.mycelium.audit.proof.FleetTrust;
import io.mycelium.audit.proof.Verdict;
import io.mycelium.audit.proof.Verifier;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.Ticker;
import io.mycelium.fleet.routes.AuditApi;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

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

  @Option(
      names = "--root",
      paramLabel = "DIGEST",
      converter = DigestConverter.class,
      description = "Demands that FILE is of the fleet with this root key.")
  private @Nullable Digest root;

  @Option(
      names = "--authority",
      paramLabel = "DIGEST",
      converter = DigestConverter.class,
      description = "Demands that FILE is of the fleet with this certificate authority.")
  private @Nullable Digest authority;

  @Option(
      names = "--skip-archives",
      description = "Checks archived events by their digests, without the archive files.")
  private boolean skipArchives;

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
    if (root != null || authority != null) {
      throw new ParameterException(
          spec.commandLine(), "--root and --authority apply to a file; name an export");
    }
    if (LocalLog.isNeeded(fleet)) {
      return LocalLog.with(
          fleet.data(), (log, _) -> withProgress(read -> log.verdict(skipArchives, read)));
    }
    return AuditSource.follow(
        fleet.client(),
        AuditApi.VERIFY_LOG.at().query("skip-archives", skipArchives),
        spec.commandLine().getErr());
  }

  private JsonNode ofFile(Path export) {
    try (ExportReader reader = ExportReader.open(export)) {
      demand(export, reader.header().trust());
      return withProgress(read -> Verifier.ofFile(export, read));
    } catch (AuditException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  private void demand(Path export, FleetTrust trust) {
    if (root != null && !root.hex().equals(trust.root().id().hex())) {
      throw new RefusedException(
          "%s is of the fleet with the root %s, not %s".formatted(export, trust.root().id(), root));
    }
    if (authority != null && !authority.equals(trust.authorityDigest())) {
      throw new RefusedException(
          "%s is of the fleet with the authority %s, not %s"
              .formatted(export, trust.authorityDigest(), authority));
    }
    if (root != null && authority == null && !trust.isEndorsed()) {
      throw new RefusedException(
          ("%s names the root %s, but that key has not signed the authority of its nodes, so"
                  + " anybody could have written it; demand the fleet's authority with --authority")
              .formatted(export, root));
    }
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
