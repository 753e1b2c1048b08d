package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The versions of libraries that an auditor asks about.
 *
 * @param id the advisory's id; empty for a package URL that was typed
 */
record Advisory(String id, Predicate<PackageUrl> affects) {
  private static final Pattern BOUND =
      Pattern.compile("(<=|>=|<|>|=)?\\s*(\\w[\\w.+:~!-]*)[\\s,]*");

  /** The package URL types of OSV's ecosystems, where they differ. */
  private static final Map<String, String> TYPES =
      Map.of(
          "crates.io",
          "cargo",
          "go",
          "golang",
          "rubygems",
          "gem",
          "packagist",
          "composer",
          "debian",
          "deb/debian",
          "ubuntu",
          "deb/ubuntu",
          "alpine",
          "apk/alpine");

  /** Reads {@code PURL[@RANGE]}; a range is a version, or bounds such as {@code >=2.0,<2.17.1}. */
  static Advisory typed(String text) {
    PackageUrl asked =
        PackageUrl.parse(text)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "'%s' is no package URL; give one like pkg:maven/org.example/library@1.2.3"
                            .formatted(text)));
    String range = asked.version().strip();
    if (!BOUND.matcher(range).replaceAll("").isEmpty() || range.matches("(?i).*\\.x\\b.*")) {
      throw new IllegalArgumentException(
          "'%s' is no range of versions; give a version, or bounds like '>=2.0,<2.17.1'"
              .formatted(range));
    }
    List<MatchResult> bounds = BOUND.matcher(range).results().toList();
    if (bounds.size() > 1 && bounds.stream().anyMatch(bound -> bound.group(1) == null)) {
      throw new IllegalArgumentException(
          "'%s' has several versions; give one, or bounds like '>=2.0,<2.17.1'".formatted(range));
    }
    // A library without a version may have any.
    return new Advisory(
        "",
        found ->
            found.library().equals(asked.library())
                && (found.version().isEmpty()
                    || bounds.stream().allMatch(bound -> meets(found, bound))));
  }

  private static boolean meets(PackageUrl found, MatchResult bound) {
    int order = found.compareVersion(bound.group(2));
    return Objects.requireNonNullElse(bound.group(1), "=")
        .contains(order < 0 ? "<" : order > 0 ? ">" : "=");
  }

  /**
   * Reads OSV records: one, a list, one on each line, or an answer that has them in {@code vulns}.
   */
  static List<Advisory> ofOsv(String text) throws IOException {
    List<JsonNode> records = new ArrayList<>();
    try (MappingIterator<JsonNode> documents =
        Json.MAPPER.readerFor(JsonNode.class).readValues(text)) {
      documents
          .readAll()
          .forEach(
              document ->
                  records.addAll(
                      document.has("vulns")
                          ? document.path("vulns").valueStream().toList()
                          : List.of(document)));
    }
    if (records.isEmpty()
        || !records.stream()
            .allMatch(
                record ->
                    record.hasNonNull("id")
                        && (record.has("affected") || record.has("modified")))) {
      throw new IOException("it has no advisories, or one without the fields 'id' and 'affected'");
    }
    return records.stream()
        .filter(record -> !record.hasNonNull("withdrawn"))
        .map(record -> new Advisory(record.path("id").asText(), anyOf(record.path("affected"))))
        .toList();
  }

  private static Predicate<PackageUrl> anyOf(JsonNode affected) {
    Map<String, List<JsonNode>> byLibrary =
        affected
            .valueStream()
            .collect(Collectors.groupingBy(each -> library(each.path("package"))));
    return found ->
        byLibrary.getOrDefault(found.library(), List.of()).stream()
            .anyMatch(each -> includes(each, found));
  }

  private static String library(JsonNode named) {
    String ecosystem =
        named.path("ecosystem").asText().toLowerCase(Locale.ROOT).replaceFirst(":.*", "");
    return PackageUrl.parse(named.path("purl").asText())
        .orElseGet(
            () ->
                PackageUrl.of(
                    TYPES.getOrDefault(ecosystem, ecosystem)
                        + "/"
                        + named.path("name").asText().replace(':', '/'),
                    ""))
        .library();
  }

  private static boolean includes(JsonNode affected, PackageUrl found) {
    List<JsonNode> ranges =
        affected
            .path("ranges")
            .valueStream()
            .filter(range -> !range.path("type").asText().equals("GIT"))
            .toList();
    // An advisory that names only commits can't clear a version.
    return found.version().isEmpty()
        || (ranges.isEmpty() && affected.path("versions").isEmpty())
        || affected
            .path("versions")
            .valueStream()
            .anyMatch(version -> found.compareVersion(version.asText()) == 0)
        || ranges.stream().anyMatch(range -> isWithin(range.path("events"), found));
  }

  /** The events need not be sorted, so the closest one below the version decides. */
  private static boolean isWithin(JsonNode events, PackageUrl found) {
    Optional<PackageUrl> introduced =
        events.findValuesAsText("introduced").stream()
            .filter(version -> version.equals("0") || found.compareVersion(version) >= 0)
            .map(version -> new PackageUrl(found.library(), version))
            .max((left, right) -> left.compareVersion(right.version()));
    return introduced
        .filter(
            start ->
                events.findValuesAsText("fixed").stream()
                        .noneMatch(
                            end -> start.compareVersion(end) < 0 && found.compareVersion(end) >= 0)
                    && events.findValuesAsText("last_affected").stream()
                        .noneMatch(
                            end -> start.compareVersion(end) <= 0 && found.compareVersion(end) > 0))
        .isPresent();
  }
}
