package io.mycelium.cli.release;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.FleetReleases;
import io.mycelium.cli.client.PublicKeys;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.statement.ProofFile;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseProof;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ReleasesApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows that a release is in the release log, to people who do not have the log. */
@Command(
    name = "proof",
    description =
        "Proves that a release is in the release log, and shows its witnesses. With -o"
            + " json, prints a proof that anyone can check offline with --verify.")
final class ReleaseProofCommand extends FleetCommand {
  /** A proof with a release of the largest size and as many delegations as one may have. */
  private static final long MAX_BYTES = 64L << 20;

  @Parameters(paramLabel = "COMPONENT", index = "0", arity = "0..1")
  private @Nullable String component;

  @Parameters(paramLabel = "VERSION", index = "1", arity = "0..1")
  private @Nullable String version;

  @Option(
      names = "--verify",
      paramLabel = "FILE",
      description = "Verifies a proof file offline instead.")
  private @Nullable Path file;

  @Option(
      names = "--root",
      paramLabel = "PUB",
      description =
          "The fleet's first root key, root.pub (default: the one in the fleet directory).")
  private @Nullable Path root;

  @Option(
      names = "--witness",
      paramLabel = "WHO",
      description =
          "With --verify: a witness that you trust and that must have signed the log"
              + " containing the release. A node id, or the public key of an external witness;"
              + " may be repeated, and all must have signed.")
  private @Nullable List<String> witnesses;

  @Override
  public Integer call() {
    PublicKeySet first = FleetReleases.firstKey(fleet, root);
    JsonNode proof = file == null ? made(first) : read(file);
    Resource checked = ProofFile.check(proof, first.id(), trusted());
    // Programs get the proof itself, and people the result of its check.
    boolean isFile = file == null && output.isForPrograms();
    return show(isFile ? proof : Json.MAPPER.valueToTree(checked));
  }

  private Set<String> trusted() {
    if (witnesses == null) {
      if (file != null) {
        throw usage(
            "name a node or an external witness that you trust with --witness: without one,"
                + " any publisher could forge a release log");
      }
      return Set.of();
    }
    List<String> named = witnesses;
    return Refusals.ofIllegal(
        () ->
            named.stream()
                .map(witness -> PublicKeys.id(witness).hex())
                .collect(Collectors.toSet()));
  }

  private JsonNode made(PublicKeySet first) {
    if (component == null || version == null) {
      throw usage("missing release: give COMPONENT and VERSION, or --verify FILE");
    }
    ApiClient client = fleet.client();
    ReleaseLog log = FleetReleases.log(client, first);
    try {
      ReleaseProof proof = ReleaseProof.of(log, new ComponentId(component), Version.parse(version));
      JsonNode witnesses = Answers.items(client.json(ReleasesApi.LIST_WITNESSES.at()));
      return ProofFile.of(component + "@" + version, proof, log, witnesses);
    } catch (IllegalArgumentException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  private static JsonNode read(Path file) {
    try {
      long size = Files.size(file);
      if (size > MAX_BYTES) {
        throw new RefusedException(
            "%s has %d bytes; a proof has at most %d".formatted(file, size, MAX_BYTES));
      }
      return Json.MAPPER.readTree(TextFile.read(file));
    } catch (IOException e) {
      throw Refusals.cannotBe("read", file, e);
    }
  }
}
