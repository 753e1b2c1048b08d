package io.mycelium.audit.views;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.ComponentFacts;
import io.mycelium.fleet.routes.ReleaseFacts;
import io.mycelium.runtime.version.CompatibilityMatrix;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import io.mycelium.runtime.version.DependencyResolver;
import io.mycelium.runtime.version.PublishedVersion;
import io.mycelium.runtime.version.Resolution;
import io.mycelium.runtime.version.VersionBound;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Releases and components as they are shown, from the release log that was verified here. */
public final class ReleaseView {
  private ReleaseView() {}

  /**
   * All releases, in the order of the log.
   *
   * @param verified the log as far as it was verified, which has the withdrawals and their signers
   * @param times when each statement came into the log, as far as that is known
   */
  public static List<Resource> releases(
      ReleaseLog log, ReleaseLog verified, Map<Long, Instant> times) {
    return inOrder(log).stream().map(release -> of(release, verified, times::get)).toList();
  }

  /** All releases in the order of the log, not yet as they are shown. */
  public static List<Release> inOrder(ReleaseLog log) {
    return inOrder(log, _ -> true);
  }

  /** The same for some components. */
  public static List<Release> inOrder(ReleaseLog log, Predicate<ComponentId> wanted) {
    return log.components().stream()
        .filter(wanted)
        .flatMap(component -> log.releases(component).stream())
        .sorted(Comparator.comparingLong(Release::index))
        .toList();
  }

  /** One release. Blocks, to read its manifest. */
  public static Resource of(
      Release release, ReleaseLog verified, LongFunction<@Nullable Instant> times) {
    Manifest manifest = release.verified().manifest();
    String name = manifest.component() + "@" + manifest.version();
    Resource shown =
        Resource.of(
            name,
            new ReleaseFacts.Summary(
                name,
                release.index(),
                times.apply(release.index()),
                manifest.publisher().hex(),
                StatementView.names(release.verified().signers()),
                manifest.contentBytes(),
                state(release)));
    Optional<ReleaseFacts> unusable =
        release
            .withdrawn()
            .<ReleaseFacts>map(
                is ->
                    new ReleaseFacts.Withdrawal(
                        is.index(),
                        times.apply(is.index()),
                        signers(verified, is.index()),
                        is.reason()))
            .or(() -> release.barredBy().map(bound -> new ReleaseFacts.Barred(bound.toString())));
    return unusable
        .map(shown::with)
        .orElse(shown)
        .with(
            new ReleaseFacts.Contents(
                manifest.root().hex(),
                release.verified().envelopeDigest().hex(),
                manifest.chunks().size(),
                manifest.mainClass(),
                manifest.api().toString(),
                manifest.retention().toString(),
                manifest.memoryBytes(),
                manifest.isolation().text(),
                manifest.operations(),
                List.copyOf(manifest.declaration().extras().permissions()),
                manifest.component().value(),
                bundles(release)));
  }

  /** The content root of each bundle of a release, by platform. */
  public static Map<String, String> bundles(Release release) {
    Map<String, String> roots = new LinkedHashMap<>();
    release
        .bundles()
        .forEach(each -> roots.put(each.platforms().getFirst(), each.publication().root().hex()));
    return roots;
  }

  private static @Nullable List<String> signers(ReleaseLog log, long index) {
    return log.entriesFrom(index, 1).stream()
        .findFirst()
        .map(entry -> StatementView.names(entry.signers()))
        .orElse(null);
  }

  /** The word for the state of a release. */
  public static String state(Release release) {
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
    Optional<Manifest> latest =
        releases.reversed().stream()
            .filter(Release::isUsable)
            .findFirst()
            .map(release -> release.verified().manifest());
    ComponentFacts summary =
        new ComponentFacts.Summary(
            component.value(),
            latest.map(manifest -> manifest.version().toString()).orElse("none"),
            releases.size(),
            instances.size(),
            releases.stream().map(release -> release.version().toString()).toList(),
            log.bounds().stream()
                .filter(bound -> bound.pattern().matches(component))
                .map(Release.Bound::toString)
                .toList(),
            instances,
            latest.map(ReleaseView::operations).orElse(Map.of()));
    return Resource.of(component.value(), summary)
        .with(
            needs(
                new DependencyResolver(
                        ComponentVersionRegistry.of(log),
                        CompatibilityMatrix.EMPTY,
                        VersionBound.OfComponents.NONE,
                        Component.API_VERSION)
                    .resolve(component, VersionRange.ANY)));
  }

  /** Each operation's description, and its inputs if the manifest declares them. */
  private static Map<String, ComponentFacts.ComponentOperation> operations(Manifest manifest) {
    Map<String, ComponentFacts.ComponentOperation> operations = new LinkedHashMap<>();
    Map<String, String> inputs = manifest.declaration().extras().inputs();
    manifest
        .operations()
        .forEach(
            (name, description) ->
                operations.put(
                    name, new ComponentFacts.ComponentOperation(description, inputs.get(name))));
    return operations;
  }

  /** The component with the keys that are set for it, each with its origin. */
  public static Resource withSettings(Resource component, Map<String, String> settings) {
    return component.with(new ComponentFacts.Settings(settings));
  }

  /** A component's dependencies in load order, or the reason why they can't be resolved. */
  static ComponentFacts needs(Resolution resolution) {
    return switch (resolution) {
      case Resolution.Selected(List<PublishedVersion> order, List<String> remarks) ->
          new ComponentFacts.Needs(
              order.subList(0, order.size() - 1).stream()
                  .map(each -> each.component() + "@" + each.version())
                  .toList(),
              null);
      case Resolution.Refused(List<String> reasons) -> new ComponentFacts.Needs(null, reasons);
    };
  }
}
