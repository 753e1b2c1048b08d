package io.mycelium.kit;

import io.mycelium.api.Component;
import io.mycelium.api.json.Json;
import io.mycelium.distribution.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A bundle's supply-chain attestations, in standard formats: a bill of materials in <a
 * href="https://cyclonedx.org/docs/1.6/json/">CycloneDX 1.6</a>, and provenance as an <a
 * href="https://slsa.dev/spec/v1.0/provenance">SLSA 1.0</a> statement of in-toto. They are files of
 * the bundle, so its publisher signs them. The same jars give the same bytes.
 *
 * @param made the module that is built
 * @param parts the jars of the bundle, including the module's own, by their path in it
 */
record Attestations(Part made, Map<String, Part> parts) {
  /** The path of the bill of materials in a bundle. */
  static final String SBOM = "sbom.cdx.json";

  /** The path of the provenance statement in a bundle. */
  static final String PROVENANCE = "provenance.intoto.json";

  private static final String KIT = "pkg:maven/io.mycelium/component-kit@" + Component.API_VERSION;

  /** A jar and its Maven coordinates; the classifier may be empty. */
  record Part(String group, String name, String version, String classifier, Path file) {
    private String url() {
      return "pkg:maven/%s/%s@%s".formatted(group, name, version)
          + (classifier.isEmpty() ? "" : "?classifier=" + classifier);
    }

    private String digest() throws IOException {
      return Digest.of(Files.readAllBytes(file)).hex();
    }

    private Map<String, @Nullable Object> described() {
      Map<String, @Nullable Object> fields = new LinkedHashMap<>();
      fields.put("type", "library");
      fields.put("bom-ref", url());
      fields.put("group", group);
      fields.put("name", name);
      fields.put("version", version);
      fields.put("purl", url());
      return fields;
    }
  }

  /** Writes both files into a folder, and returns them by their path in the bundle. */
  Map<String, Path> write(Path folder) throws IOException {
    return Map.of(
        SBOM, Files.write(folder.resolve(SBOM), Json.indented(billOfMaterials())),
        PROVENANCE, Files.write(folder.resolve(PROVENANCE), Json.indented(provenance())));
  }

  private Map<String, @Nullable Object> billOfMaterials() throws IOException {
    List<@Nullable Object> components = new ArrayList<>();
    for (Part part : libraries()) {
      Map<String, @Nullable Object> fields = part.described();
      fields.put("hashes", List.of(fields("alg", "SHA-256", "content", part.digest())));
      components.add(fields);
    }
    Map<String, @Nullable Object> sbom = new LinkedHashMap<>();
    sbom.put("bomFormat", "CycloneDX");
    sbom.put("specVersion", "1.6");
    sbom.put("version", 1);
    sbom.put("metadata", Map.of("component", made.described()));
    sbom.put("components", components);
    return sbom;
  }

  private Map<String, @Nullable Object> provenance() throws IOException {
    List<@Nullable Object> subjects = new ArrayList<>();
    for (Map.Entry<String, Part> part : parts.entrySet()) {
      subjects.add(fields("name", part.getKey(), "digest", sha256(part.getValue())));
    }
    List<@Nullable Object> dependencies = new ArrayList<>();
    for (Part part : libraries()) {
      dependencies.add(fields("uri", part.url(), "digest", sha256(part)));
    }
    Map<String, @Nullable Object> build =
        fields("buildType", KIT + "#bundle", "externalParameters", Map.of("module", made.url()));
    build.put("resolvedDependencies", dependencies);
    Map<String, @Nullable Object> statement =
        fields("_type", "https://in-toto.io/Statement/v1", "subject", subjects);
    statement.put("predicateType", "https://slsa.dev/provenance/v1");
    statement.put(
        "predicate",
        fields("buildDefinition", build, "runDetails", Map.of("builder", Map.of("id", KIT))));
    return statement;
  }

  private List<Part> libraries() {
    return parts.values().stream().filter(part -> !part.file().equals(made.file())).toList();
  }

  private static Map<String, String> sha256(Part part) throws IOException {
    return Map.of("sha256", part.digest());
  }

  private static Map<String, @Nullable Object> fields(
      String first, Object firstValue, String second, Object secondValue) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put(first, firstValue);
    fields.put(second, secondValue);
    return fields;
  }
}
