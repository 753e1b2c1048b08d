package io.mycelium.cli.bundle;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.Service;
import io.mycelium.distribution.bundle.Unpacked;
import io.mycelium.fleet.api.Json;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The fields of a bundle's manifest, as facts. */
final class BundleFacts {
  private BundleFacts() {}

  /**
   * A bundle file as a resource: its name, and as facts every field that its publisher signed.
   *
   * @param pins the record of the lint, if the bundle has one
   */
  static JsonNode of(Path file, Manifest manifest, Optional<JsonNode> pins) {
    ObjectNode facts = Json.MAPPER.createObjectNode();
    facts.put("file", file.toString());
    facts.put("component", manifest.component().value());
    facts.put("version", manifest.version().toString());
    facts.put("publisher", manifest.publisher().hex());
    facts.put("root", manifest.root().hex());
    facts.put("content-bytes", manifest.contentBytes());
    facts.put("chunks", manifest.chunks().size());
    facts.put("chunk-bytes", manifest.chunkBytes());
    Unpacked unpacked = manifest.declaration().extras().unpacked();
    if (unpacked != null) {
      facts.put("unpacked-bytes", unpacked.bytes()).put("unpacked-paths", unpacked.paths());
    }
    ArrayNode entries = facts.putArray("entries");
    manifest
        .entries()
        .forEach(
            entry ->
                entries.addObject().put("path", entry.path()).put("bytes", entry.lengthBytes()));
    facts.put("api", manifest.api().toString());
    facts.put("platform", manifest.platform());
    facts.put("main", manifest.mainClass());
    facts.put("module", manifest.moduleName());
    ArrayNode dependencies = facts.putArray("dependencies");
    manifest
        .dependencies()
        .forEach(one -> dependencies.add(one.component().value() + " " + one.range()));
    services(facts.putArray("provides"), manifest.provides());
    services(facts.putArray("requires"), manifest.requires());
    facts.put("retention-seconds", manifest.retention().toSeconds());
    facts.put("memory-bytes", manifest.memoryBytes());
    facts.put("isolation", manifest.isolation().text());
    facts.put("restricted", manifest.restricted());
    ObjectNode operations = facts.putObject("operations");
    manifest.operations().forEach(operations::put);
    pins(facts, pins);
    ObjectNode resource = Json.MAPPER.createObjectNode();
    resource.put("name", "%s %s".formatted(manifest.component(), manifest.version()));
    resource.set("facts", facts);
    return resource;
  }

  /** Adds the number of classes that the pin lint has read, and the accepted findings. */
  private static void pins(ObjectNode facts, Optional<JsonNode> report) {
    if (report.isEmpty()) {
      facts.put("pins", "no lint report is recorded");
      return;
    }
    if (report.get().isTextual()) {
      facts.set("pins", report.get());
      return;
    }
    ObjectNode pins = facts.putObject("pins");
    pins.set("classes", report.get().path("classes"));
    ArrayNode accepted = pins.putArray("accepted");
    report
        .get()
        .path("accepted")
        .forEach(
            each ->
                accepted
                    .addObject()
                    .put("rule", each.path("rule").asText())
                    .put("class", each.path("class").asText())
                    .put("call", each.path("call").asText())
                    .put("reason", each.path("reason").asText()));
    if (report.get().has("libraries")) {
      pins.set("libraries", report.get().path("libraries"));
      ArrayNode exits = pins.putArray("library-exits");
      report
          .get()
          .path("libraryExits")
          .forEach(
              each ->
                  exits
                      .addObject()
                      .put("jar", each.path("jar").asText())
                      .put("class", each.path("class").asText())
                      .put("call", each.path("call").asText()));
    }
  }

  private static void services(ArrayNode into, List<Service> services) {
    services.forEach(one -> into.add(one.contract() + " " + one.range()));
  }
}
