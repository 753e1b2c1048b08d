package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import io.mycelium.cli.client.Answers;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.fleet.routes.AuditApi.UnknownBundleFacts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The versions of libraries that an auditor asks about.
 *
 * @param id the advisory's id; empty for a package URL that was typed
 * @param libraries the libraries that it names
 * @param lacksPackage whether it has an entry that names no package, or no entry at all
 */
record Advisory(
    String id,
    List<PackageUrl> libraries,
    Function<PackageUrl, Verdict> affects,
    boolean lacksPackage) {
  private static final Pattern BOUND =
      Pattern.compile("(<=|>=|<|>|=)?\\s*(\\w[\\w.+:~!-]*)[\\s,]*");

  /** The package URL types of OSV's ecosystems; the libraries of others count as generic. */
  private static final Map<String, String> TYPES =
      Map.ofEntries(
          Map.entry("alpine", "apk/alpine"),
          Map.entry("bitnami", "bitnami"),
          Map.entry("cran", "cran"),
          Map.entry("crates.io", "cargo"),
          Map.entry("debian", "deb/debian"),
          Map.entry("go", "golang"),
          Map.entry("hackage", "hackage"),
          Map.entry("hex", "hex"),
          Map.entry("maven", "maven"),
          Map.entry("npm", "npm"),
          Map.entry("nuget", "nuget"),
          Map.entry("packagist", "composer"),
          Map.entry("pub", "pub"),
          Map.entry("pypi", "pypi"),
          Map.entry("rubygems", "gem"),
          Map.entry("ubuntu", "deb/ubuntu"));

  /** A library of an advisory, and which of its versions are affected. */
  private record Entry(PackageUrl name, Function<PackageUrl, Verdict> versions) {
    /** The versions of a library that only has a similar name prove nothing. */
    Verdict affects(PackageUrl found) {
      Verdict same = name.isSameLibrary(found);
      return same == Verdict.AFFECTED ? versions.apply(found) : same;
    }
  }

  /** The bundles that were not searched for every type of package that the advisories name. */
  static List<Resource> unsearched(List<Advisory> advisories, AuditApi.Libraries known) {
    Set<String> types =
        advisories.stream()
            .flatMap(advisory -> advisory.libraries().stream())
            .map(PackageUrl::type)
            .collect(Collectors.toSet());
    List<Resource> bundles = new ArrayList<>();
    for (Resource bundle : known.unknown()) {
      List<String> searched =
          Answers.facts(Json.MAPPER.valueToTree(bundle), UnknownBundleFacts.class).searched();
      if (searched.isEmpty() || !searched.containsAll(types)) {
        bundles.add(bundle);
      }
    }
    return bundles;
  }

  /** Reads {@code PURL[@RANGE]}; a range is a version, or bounds such as {@code >=2.0,<2.17.1}. */
  static Advisory typed(String text) {
    PackageUrl asked =
        PackageUrl.parse(text)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "'%s' is not a package URL; give one like pkg:maven/org.example/library@1.2.3"
                            .formatted(text)));
    String range = asked.version().strip();
    if (!BOUND.matcher(range).replaceAll("").isEmpty() || range.matches("(?i).*\\.x\\b.*")) {
      throw new IllegalArgumentException(
          "'%s' is not a range of versions; give a version, or bounds like '>=2.0,<2.17.1'"
              .formatted(range));
    }
    List<MatchResult> bounds = BOUND.matcher(range).results().toList();
    if (bounds.size() > 1 && bounds.stream().anyMatch(bound -> bound.group(1) == null)) {
      throw new IllegalArgumentException(
          "'%s' has several versions; give one, or bounds like '>=2.0,<2.17.1'".formatted(range));
    }
    Entry entry =
        new Entry(
            asked,
            found ->
                bounds.stream()
                    .map(bound -> meets(found, bound))
                    .reduce(Verdict.AFFECTED, Verdict::and));
    return new Advisory("", List.of(asked), entry::affects, false);
  }

  private static Verdict meets(PackageUrl found, MatchResult bound) {
    VersionOrder order = VersionOrder.of(found.type());
    String relation = Objects.requireNonNullElse(bound.group(1), "=");
    Verdict exact = order.holds(found.version(), relation, bound.group(2));
    if (order != VersionOrder.DEBIAN) {
      return exact;
    }
    // A version typed without an epoch or a revision may mean the upstream version.
    String typed = bound.group(2);
    String upstream =
        found
            .version()
            .replaceFirst(typed.contains(":") ? "^" : "^\\d+:", "")
            .replaceFirst(typed.contains("-") ? "$" : typed.contains("+") ? "-.*" : "[-+].*", "");
    return exact.or(order.holds(upstream, relation, typed).and(Verdict.UNORDERED));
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
        .map(record -> of(record.path("id").asText(), record.path("affected")))
        .toList();
  }

  private static Advisory of(String id, JsonNode affected) {
    Map<String, List<Entry>> byName =
        affected
            .valueStream()
            .flatMap(
                each ->
                    names(each).map(name -> new Entry(name, it -> OsvVersions.include(each, it))))
            .collect(Collectors.groupingBy(entry -> entry.name().shortName()));
    return new Advisory(
        id,
        affected.valueStream().flatMap(Advisory::names).toList(),
        found ->
            byName.getOrDefault(found.shortName(), List.of()).stream()
                .map(entry -> entry.affects(found))
                .reduce(Verdict.CLEAR, Verdict::or),
        affected.isEmpty()
            || affected.valueStream().anyMatch(each -> names(each).findAny().isEmpty()));
  }

  /** The library of an entry by its package URL, and by its ecosystem and name. */
  private static Stream<PackageUrl> names(JsonNode entry) {
    String ecosystem =
        entry.at("/package/ecosystem").asText().toLowerCase(Locale.ROOT).replaceFirst(":.*", "");
    String type = TYPES.getOrDefault(ecosystem, PackageUrl.GENERIC);
    return Stream.concat(
            PackageUrl.parse(entry.at("/package/purl").asText()).stream(),
            Stream.of(entry.at("/package/name").asText(""))
                .filter(name -> !name.isEmpty())
                .map(name -> PackageUrl.of(type + "/" + name.replace(':', '/'), "")))
        .distinct();
  }
}
