package io.mycelium.cli.bundle;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.cli.statement.PublishedPins;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.VerifiedManifest;
import java.io.IOException;
import java.util.Set;

/** A bundle's parts (CycloneDX) and provenance (in-toto), if it has them. */
final class BundleAttestations {
  private static final String SBOM = "sbom.cdx.json";
  private static final String PROVENANCE = "provenance.intoto.json";

  /** The files that are read from a bundle without unpacking it. */
  static final Set<String> FILES = Set.of(SBOM, PROVENANCE);

  private BundleAttestations() {}

  /** Adds the package URLs of the bundle's parts, its builder and its module to the facts. */
  static void show(ObjectNode facts, BundleReader bundle, VerifiedManifest manifest)
      throws IOException {
    JsonNode sbom = PublishedPins.json(bundle, manifest, SBOM).orElse(null);
    if (sbom == null || !sbom.isObject()) {
      facts.put("parts", sbom == null ? "the bundle contains no " + SBOM : sbom.asText());
    } else {
      ArrayNode parts = facts.putArray("parts");
      sbom.path("components").forEach(part -> parts.add(part.path("purl").asText()));
    }
    JsonNode provenance = PublishedPins.json(bundle, manifest, PROVENANCE).orElse(null);
    if (provenance == null || !provenance.isObject()) {
      facts.put(
          "built",
          provenance == null ? "the bundle contains no " + PROVENANCE : provenance.asText());
    } else {
      facts
          .putObject("built")
          .put("by", provenance.at("/predicate/runDetails/builder/id").asText())
          .put(
              "of", provenance.at("/predicate/buildDefinition/externalParameters/module").asText());
    }
  }
}
