package io.mycelium.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.release.AppendResult.Appended;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.source.ReleaseFolder;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option with which a command uses the release log of a folder, and needs no fleet. */
public final class FolderOption {
  @Option(
      names = "--to",
      paramLabel = "FOLDER",
      description =
          "Uses the release log in this folder, which a web server can serve, instead of a fleet's.")
  private @Nullable Path folder;

  /** The folder; empty if the command is for a fleet. */
  public Optional<ReleaseFolder> folder() {
    if (folder != null && folder.toString().matches("[a-z+]{3,}:/.*")) {
      throw new RefusedException(
          "--to takes the path of a folder, not an address: publish to a folder, and let a web server serve it");
    }
    return Optional.ofNullable(folder).map(ReleaseFolder::new);
  }

  /** Whether a folder is named, and is this one or lies in it. */
  public boolean isBelow(Path other) {
    return folder != null
        && folder.toAbsolutePath().normalize().startsWith(other.toAbsolutePath().normalize());
  }

  /** The folder's log, or else the fleet's. */
  public ReleaseLog logOr(Supplier<ReleaseLog> ofFleet) {
    return folder().map(ReleaseFolder::requireLog).orElseGet(ofFleet);
  }

  /** Refuses a command without a key, because only a fleet has default keys. */
  public static Path requireKey(@Nullable Path key) {
    if (key == null) {
      throw new RefusedException(
          "--to needs a signing key: name it with --key FILE; 'mycelium keys generate NAME' makes one");
    }
    return key;
  }

  /** The folder's answer in the form of a fleet's, and the root that its readers must trust. */
  public static JsonNode answer(Appended appended) {
    return Json.MAPPER.valueToTree(
        new Resource(
            String.valueOf(appended.index()),
            Map.of(
                "index", appended.index(),
                "fresh", appended.fresh(),
                "trust", appended.log().firstKey().id().hex())));
  }

  /** The line that tells a publisher what the folder's readers must trust. */
  static String trustLine(JsonNode answer) {
    JsonNode trust = answer.at("/facts/trust");
    return trust.isTextual() ? "\nReaders of the folder trust the root " + trust.asText() : "";
  }
}
