package io.mycelium.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.RegistryOptions;
import io.mycelium.distribution.release.AppendResult.Appended;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.source.ReleaseFolder;
import io.mycelium.distribution.source.ReleaseTarget;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options with which a command uses the release log of a folder or a registry, and no fleet.
 */
public final class TargetOption {
  @Option(
      names = "--to",
      paramLabel = "PLACE",
      description =
          "Uses the release log in this folder, or in a registry such as oci://registry.example/acme, instead of a fleet's.")
  private @Nullable String place;

  @Mixin private final RegistryOptions registry = new RegistryOptions();

  /** The folder or registry; empty if the command is for a fleet. */
  public Optional<ReleaseTarget> target() {
    return Optional.ofNullable(place)
        .map(name -> ReleaseTarget.of(name, Path.of(""), registry.ca(), registry.logins()));
  }

  /** The login and the authorities, which are also those for the registry of an image. */
  public RegistryOptions registry() {
    return registry;
  }

  /** Whether a folder is named, and is this one or lies in it. */
  public boolean isBelow(Path other) {
    return target().orElse(null) instanceof ReleaseFolder folder && folder.isBelow(other);
  }

  /** The target's log, or else the fleet's. */
  public ReleaseLog logOr(Supplier<ReleaseLog> ofFleet) {
    return target().map(ReleaseTarget::requireLog).orElseGet(ofFleet);
  }

  /** Refuses a command without a key, because only a fleet has default keys. */
  public static Path requireKey(@Nullable Path key) {
    if (key == null) {
      throw new RefusedException(
          "--to needs a signing key: name it with --key FILE; 'mycelium keys generate NAME' makes one");
    }
    return key;
  }

  /** The target's answer in the form of a fleet's, and the root that its readers must trust. */
  public static JsonNode answer(Appended appended) {
    return Json.MAPPER.valueToTree(
        new Resource(
            String.valueOf(appended.index()),
            Map.of(
                "index", appended.index(),
                "fresh", appended.fresh(),
                "trust", appended.log().firstKey().id().hex())));
  }

  /** The line that tells a publisher what the log's readers must trust. */
  static String trustLine(JsonNode answer) {
    JsonNode trust = answer.at("/facts/trust");
    return trust.isTextual() ? "\nReaders of this log trust the root " + trust.asText() : "";
  }
}
