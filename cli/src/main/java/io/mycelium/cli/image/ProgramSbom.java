package io.mycelium.cli.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.audit.packages.FoundPackage;
import io.mycelium.audit.packages.OmittedPackages;
import io.mycelium.audit.replay.BundleSboms;
import io.mycelium.audit.replay.Sboms;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Checks the SBOM that an author has written against the packages in the program's folder. */
public final class ProgramSbom {
  private ProgramSbom() {}

  /**
   * The SBOM with the packages that it lacks; empty if there is none, or nothing to add.
   *
   * @param files the program's files, by their paths in the bundle
   */
  public static Optional<byte[]> completed(Map<String, Path> files, Consumer<String> notes)
      throws IOException {
    Path file = files.get(Sboms.FILE);
    if (file == null) {
      return Optional.empty();
    }
    byte[] written = Files.size(file) > Sboms.MAX_BYTES ? new byte[0] : Files.readAllBytes(file);
    Optional<List<String>> listed = BundleSboms.purls(written);
    if (listed.isEmpty()) {
      notes.accept(
          "warning: %s is not CycloneDX in JSON of at most %d MiB, so 'audit exposure' will be undecided for this version"
              .formatted(Sboms.FILE, Sboms.MAX_BYTES >> 20));
      return Optional.empty();
    }
    List<FoundPackage> missing = missing(files, listed.get());
    if (missing.isEmpty()) {
      return Optional.empty();
    }
    JsonNode sbom = Json.MAPPER.readTree(written);
    missing.forEach(found -> found.addTo(sbom.withArrayProperty("components"), ""));
    notes.accept(
        "note: %s lacks %d of the folder's packages, such as %s. The bundle's copy lists them too."
            .formatted(Sboms.FILE, missing.size(), missing.getFirst().purl("")));
    return Optional.of(Json.MAPPER.writeValueAsBytes(sbom));
  }

  private static List<FoundPackage> missing(Map<String, Path> files, List<String> listed)
      throws IOException {
    OmittedPackages omitted = new OmittedPackages(listed);
    for (Map.Entry<String, Path> each : new TreeMap<>(files).entrySet()) {
      Path file = each.getValue();
      omitted.visit(each.getKey(), Files.size(file), out -> Files.copy(file, out));
    }
    return omitted.found();
  }
}
