package io.mycelium.audit.replay;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.audit.packages.OmittedPackages;
import io.mycelium.audit.packages.Unidentified;
import io.mycelium.distribution.bundle.BundleFiles;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.source.DirectorySource;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceSession;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads SBOMs from the chunks of bundles, which it checks against the signed manifests. */
public record BundleSboms(Chunks chunks) implements Sboms {
  private static final String PURL = "pkg:\\S+";

  /** The chunks that are at hand. */
  @FunctionalInterface
  public interface Chunks {
    /** One chunk, unverified; empty if it is missing. */
    Optional<byte[]> read(ContentLayout bundle, int index);
  }

  /** The SBOMs of the bundle files in a folder. */
  public static BundleSboms inFolder(Path folder) {
    return new BundleSboms((bundle, index) -> chunkIn(folder, bundle, index));
  }

  /** A chunk of a bundle file in a folder. */
  public static Optional<byte[]> chunkIn(Path folder, ContentLayout bundle, int index) {
    ByteBuffer bytes = ByteBuffer.allocate(bundle.span(index).lengthBytes());
    try (SourceSession session = new DirectorySource(folder).session(bundle)) {
      session.fetch(index, bytes);
      return Optional.of(bytes.array());
    } catch (SourceException missing) {
      return Optional.empty();
    }
  }

  @Override
  public Optional<List<String>> libraries(Manifest bundle) {
    if (!Sboms.isOpenIn(bundle)) {
      return Optional.empty();
    }
    Optional<List<String>> listed = file(bundle, FILE).flatMap(BundleSboms::purls);
    // The SBOM of an image is already the result of a search.
    return bundle.image().isPresent() ? listed : listed.map(purls -> completed(bundle, purls));
  }

  /** Adds the packages in the bundle's files and {@link #COMPARED}, if those can be read. */
  private List<String> completed(Manifest bundle, List<String> listed) {
    OmittedPackages omitted = new OmittedPackages(listed);
    try {
      filesOf(bundle).forEach(omitted);
    } catch (IOException unreadable) {
      return listed;
    }
    Set<String> all = new LinkedHashSet<>(listed);
    omitted.found().forEach(found -> all.add(found.purl("")));
    all.add(COMPARED);
    return List.copyOf(all);
  }

  /** One file of a bundle; empty if it is missing, damaged or larger than an SBOM may be. */
  public Optional<byte[]> file(Manifest bundle, String path) {
    try {
      return Optional.of(filesOf(bundle).entry(path, MAX_BYTES));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  private BundleFiles filesOf(Manifest bundle) {
    ContentLayout layout = ContentLayout.of(bundle);
    return new BundleFiles(bundle, index -> chunks.read(layout, index));
  }

  /** The package URLs of a CycloneDX document, also those of nested components. */
  public static Optional<List<String>> purls(byte[] document) {
    try {
      JsonNode sbom =
          Json.MAPPER
              .reader()
              .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
              .readTree(document);
      if (!sbom.path("bomFormat").asText().equals("CycloneDX")
          || (sbom.hasNonNull("components") && !sbom.path("components").isArray())) {
        return Optional.empty();
      }
      Stream<String> listed =
          Stream.of(sbom.at("/metadata/component"), sbom.path("components"))
              .flatMap(part -> Stream.concat(part.findValuesAsText("purl").stream(), generic(part)))
              .filter(purl -> purl.matches(PURL) && !purl.equals(COMPARED));
      Stream<String> omitted =
          sbom.path("compositions").findValuesAsText("aggregate").stream()
              .filter(aggregate -> aggregate.startsWith("incomplete"))
              .map(_ -> Unidentified.purl(FILE, ""));
      return Optional.of(Stream.concat(listed, omitted).distinct().toList());
    } catch (IOException notJson) {
      return Optional.empty();
    }
  }

  /** Generic package URLs for the software that has no usable one, so that it is not overlooked. */
  private static Stream<String> generic(JsonNode part) {
    if (part.isArray()) {
      return part.valueStream().flatMap(BundleSboms::generic);
    }
    Stream<String> nested = part.path("components").valueStream().flatMap(BundleSboms::generic);
    if (!part.hasNonNull("name")
        || part.path("purl").asText().matches(PURL)
        || part.path("type").asText().equals("file")) {
      return nested;
    }
    String version = encoded(part.path("version"));
    return Stream.concat(
        Stream.of(
            "pkg:generic/" + encoded(part.path("name")) + (version.isEmpty() ? "" : "@" + version)),
        nested);
  }

  private static String encoded(JsonNode text) {
    return URLEncoder.encode(text.asText(""), StandardCharsets.UTF_8).replace("+", "%20");
  }
}
