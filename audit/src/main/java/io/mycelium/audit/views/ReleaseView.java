package io.mycelium.audit.views;

import io.mycelium.actors.version.CompatibilityMatrix;
import io.mycelium.actors.version.ComponentVersionRegistry;
import io.mycelium.actors.version.DependencyResolver;
import io.mycelium.actors.version.PublishedVersion;
import io.mycelium.actors.version.Resolution;
import io.mycelium.actors.version.VersionBound;
import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Releases and components as they are shown, from the release log that was verified here. */
public final class ReleaseView {
  private ReleaseView() {}

  /**
   * All releases, in the order of the log.
   *
   * @param verified the log as far as it was verified, which says who took back what
   * @param times when each statement came into the log, as far as that is known
   */
  public static List<Resource> releases(
      ReleaseLog log, ReleaseLog verified, Map<Long, Instant> times) {
    return log.components().stream()
        .flatMap(component -> log.releases(component).stream())
        .sorted(Comparator.comparingLong(Release::index))
        .map(release -> of(release, verified, times))
        .toList();
  }

  private static Resource of(Release release, ReleaseLog verified, Map<Long, Instant> times) {
    Manifest manifest = release.verified().manifest();
    String name = manifest.component() + "@" + manifest.version();
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("release", name);
    facts.put("index", release.index());
    StatementView.putTime(facts, "time", release.index(), times);
    facts.put("publisher", manifest.publisher().hex());
    facts.put("signers", StatementView.names(release.verified().signers()));
    facts.put("size", manifest.contentBytes());
    facts.put("state", state(release));
    release
        .withdrawn()
        .ifPresentOrElse(
            withdrawn -> {
              facts.put("withdrawn-at", withdrawn.index());
              StatementView.putTime(facts, "withdrawn-time", withdrawn.index(), times);
              verified
                  .entriesFrom(withdrawn.index(), 1)
                  .forEach(
                      entry -> facts.put("withdrawn-by", StatementView.names(entry.signers())));
              facts.put("reason", withdrawn.reason());
            },
            () -> release.barredBy().ifPresent(bound -> facts.put("reason", bound.toString())));
    facts.put("root", manifest.root().hex());
    facts.put("envelope", release.verified().envelopeDigest().hex());
    facts.put("chunks", manifest.chunks().size());
    facts.put("main", manifest.mainClass());
    facts.put("api", manifest.api().toString());
    facts.put("retention", manifest.retention().toString());
    facts.put("memory-bytes", manifest.memoryBytes());
    facts.put("isolation", manifest.isolation().text());
    facts.put("operations", manifest.operations());
    facts.put("permissions", manifest.declaration().extras().permissions());
    facts.put("component", manifest.component().value());
    return new Resource(name, facts);
  }

  private static String state(Release release) {
    if (release.isUsable()) {
      return "published";
    }
    if (release.withdrawn().isEmpty()) {
      return "barred";
    }
    return release.isRevoked() ? "revoked" : "yanked";
  }

  /** A component with its newest usable release; {@code instances} are where it is or was. */
  public static Resource component(ReleaseLog log, ComponentId component, List<String> instances) {
    List<Release> releases = log.releases(component);
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("component", component.value());
    facts.put(
        "latest",
        releases.reversed().stream()
            .filter(Release::isUsable)
            .findFirst()
            .map(release -> release.verified().manifest().version().toString())
            .orElse("none"));
    facts.put("releases", releases.size());
    facts.put("instances", instances.size());
    facts.put(
        "versions",
        releases.stream()
            .map(release -> release.verified().manifest().version().toString())
            .toList());
    facts.put(
        "bounds",
        log.bounds().stream()
            .filter(bound -> bound.pattern().matches(component))
            .map(Release.Bound::toString)
            .toList());
    facts.put("nodes", instances);
    facts.put(
        "operations",
        releases.reversed().stream()
            .filter(Release::isUsable)
            .findFirst()
            .map(release -> operations(release.verified().manifest()))
            .orElse(Map.of()));
    facts.putAll(
        needs(
            new DependencyResolver(
                    ComponentVersionRegistry.of(log),
                    CompatibilityMatrix.EMPTY,
                    VersionBound.OfComponents.NONE,
                    Component.API_VERSION)
                .resolve(component, VersionRange.ANY)));
    return new Resource(component.value(), facts);
  }

  /** Each operation's description, and its inputs if the manifest declares them. */
  private static Map<String, Object> operations(Manifest manifest) {
    Map<String, Object> operations = new LinkedHashMap<>();
    manifest
        .operations()
        .forEach(
            (name, description) -> {
              Map<String, String> facts = new LinkedHashMap<>(Map.of("description", description));
              facts.compute("inputs", (_, _) -> manifest.declaration().extras().inputs().get(name));
              operations.put(name, facts);
            });
    return operations;
  }

  /** The same with the keys that are set for it, each with where. */
  public static Resource withSettings(Resource component, Map<String, String> settings) {
    Map<String, Object> facts = new LinkedHashMap<>(component.facts());
    facts.put("settings", settings);
    return new Resource(component.name(), facts);
  }

  /** What else a component needs, each after all that it needs itself, or why that can't be had. */
  static Map<String, Object> needs(Resolution resolution) {
    return switch (resolution) {
      case Resolution.Selected(List<PublishedVersion> order, List<String> remarks) ->
          Map.of(
              "needs",
              order.subList(0, order.size() - 1).stream()
                  .map(each -> each.component() + "@" + each.version())
                  .toList());
      case Resolution.Refused(List<String> reasons) -> Map.of("unresolved", reasons);
    };
  }
}
