package io.mycelium.actors.registry;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.Besides;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.release.PolicyCache;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask.Need;
import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.runtime.version.CompatibilityMatrix;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import io.mycelium.runtime.version.DependencyResolver;
import io.mycelium.runtime.version.PublishedVersion;
import io.mycelium.runtime.version.Resolution;
import io.mycelium.runtime.version.UpdateRules;
import io.mycelium.runtime.version.VersionBound;
import io.mycelium.runtime.version.VersionChoice;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The releases as placement sees them: on each node the versions that the update rules allow there,
 * both for the components that a task names and for their dependencies.
 */
public final class PolicedReleaseView implements FleetView.ReleaseView {
  /** The most releases whose dependencies are cached; beyond that the cache is cleared. */
  static final int MAX_REMEMBERED = 1_024;

  private static final Logger LOG = LoggerFactory.getLogger(PolicedReleaseView.class);

  private final ComponentRegistry registry;
  private final PolicyCache policies;
  private final Map<Asked, Answer> answers = new ConcurrentHashMap<>();
  private final Map<ComponentId, Runnable> awaited = new ConcurrentHashMap<>();

  private record Asked(ComponentId component, Version version) {}

  /** A release's cached dependencies with their inputs; most nodes have the same bounds. */
  private record Answer(
      ReleaseLog log,
      CompatibilityMatrix matrix,
      Map<ComponentId, VersionBound> bounds,
      Besides besides) {}

  /** Creates the view of a log under the update rules. */
  public PolicedReleaseView(ComponentRegistry registry, PolicyCache policies) {
    this.registry = registry;
    this.policies = policies;
  }

  @Override
  public long logIndex() {
    return registry.lastIndex();
  }

  @Override
  public Optional<ReleaseFacts> resolve(ComponentId component, VersionRange range) {
    return registry.resolve(component, range);
  }

  @Override
  public boolean hasUsable(ComponentId component, VersionRange range) {
    return registry.newest(component, range).filter(is -> !is.yanked()).isPresent();
  }

  @Override
  public Optional<String> whyNone(ComponentId component, VersionRange range) {
    return registry.whyNone(component, range);
  }

  @Override
  public ReleaseFacts takenOn(NodeId node, ReleaseFacts newest, VersionRange range) {
    UpdateRules rules = policies.rules(newest.component()).rules();
    CompatibilityMatrix matrix = policies.matrix();
    if (rules.equals(UpdateRules.NONE) && matrix.isEmpty()) {
      return newest;
    }
    VersionChoice.Ask ask = new VersionChoice.Ask(newest.component(), range, node, Set.of());
    // A task with no allowed version is placed anyway: the instance refuses its lease with the
    // reason.
    return VersionChoice.of(ask, rules, true, ComponentVersionRegistry.of(registry.log()), matrix)
            instanceof VersionChoice.Take(Version version, var because, boolean only)
        ? registry
            .manifest(newest.component(), version)
            .map(is -> ComponentRegistry.released(is.manifest()))
            .orElse(newest)
        : newest;
  }

  @Override
  public Optional<String> pinAgainst(NodeId node, ReleaseFacts release) {
    ComponentId component = release.component();
    return policies
        .rules(component)
        .rules()
        .pin(node)
        .filter(_ -> !bound(component, node).allows(release.version()))
        .map(
            pin ->
                "%s is pinned to %s there, but the work keeps %s; unpin it, or start the work again with that version"
                    .formatted(component, pin, release.version()));
  }

  @Override
  public Map<String, ReleaseFacts> bundles(ReleaseFacts release) {
    Map<String, ReleaseFacts> bundles = new TreeMap<>();
    registry.log().release(release.component(), release.version()).stream()
        .filter(is -> !is.traits().platform().equals(Declaration.ANY_PLATFORM))
        .flatMap(Release::bundles)
        .forEach(
            is ->
                bundles.put(
                    is.platforms().getFirst(),
                    ComponentRegistry.released(is.verified().manifest())));
    return bundles;
  }

  @Override
  public boolean runsOn(ComponentId component, String platform) {
    return registry
        .log()
        .newestFirst(component)
        .anyMatch(is -> is.isUsable() && is.bundleFor(platform).isPresent());
  }

  @Override
  public boolean isProgram(ComponentId component) {
    return registry.log().newestFirst(component).limit(1).anyMatch(is -> is.traits().program());
  }

  @Override
  public Besides besides(NodeId node, ReleaseFacts release) {
    ReleaseLog log = registry.log();
    ComponentVersionRegistry versions = ComponentVersionRegistry.of(log);
    List<PublishedVersion> published = versions.versions(release.component());
    if (published.stream().noneMatch(PolicedReleaseView::needsOthers)) {
      return Besides.NOTHING;
    }
    if (awaits(release.component())) {
      return withoutRules(release.component(), versions);
    }
    if (published.stream()
        .noneMatch(is -> is.version().equals(release.version()) && needsOthers(is))) {
      return Besides.NOTHING;
    }
    Asked asked = new Asked(release.component(), release.version());
    Answer last = answers.get(asked);
    if (last != null && holds(last, log, node)) {
      return last.besides();
    }
    return select(node, asked, log, versions);
  }

  /** Resolves without rules. Rules only exclude versions, so a failure here is final. */
  private Besides withoutRules(ComponentId component, ComponentVersionRegistry versions) {
    return new DependencyResolver(
                    versions, policies.matrix(), any -> VersionBound.NONE, Component.API_VERSION)
                .resolve(component, VersionRange.ANY)
            instanceof Resolution.Refused refused
        ? new Besides.Missing(refused.text())
        : awaited(Set.of(component));
  }

  private static boolean needsOthers(PublishedVersion version) {
    return !version.dependencies().isEmpty() || !version.requires().isEmpty();
  }

  private boolean holds(Answer answer, ReleaseLog log, NodeId node) {
    return answer.log().equals(log)
        && answer.matrix() == policies.matrix()
        && answer.bounds().entrySet().stream()
            .allMatch(each -> bound(each.getKey(), node).equals(each.getValue()));
  }

  @Override
  public Optional<String> objection(NodeId node, ComponentId own, Baseline baseline) {
    return baseline.releases(own).stream()
        .flatMap(
            need ->
                objection(node, need, baseline.aboveBound() && need.component().equals(own))
                    .stream())
        .findFirst();
  }

  private Optional<String> objection(NodeId node, Need need, boolean aboveBound) {
    ComponentId component = need.component();
    VersionBound bound = bound(component, node);
    return whyNone(component, need.range())
        .map(why -> component + " " + why)
        .or(
            () ->
                resolve(component, need.range())
                    .map(ReleaseFacts::version)
                    .filter(
                        version -> !bound.allows(version) && !(aboveBound && bound.pin() == null))
                    .map(
                        version ->
                            "%s %s can't be used: %s is %s"
                                .formatted(component, version, component, bound)));
  }

  @Override
  public boolean hasRulesWithin(ComponentId component, Duration age) {
    return policies.isYoungerThan(component, age);
  }

  /** The versions of a component that the update rules allow on a node. */
  public VersionBound bound(ComponentId component, NodeId node) {
    VersionBound bound = policies.rules(component).rules().boundOn(node);
    return bound.equals(VersionBound.NONE) || !registry.hasOnlyImages(component)
        ? bound
        : VersionBound.NONE;
  }

  private Besides select(
      NodeId node, Asked asked, ReleaseLog log, ComponentVersionRegistry versions) {
    CompatibilityMatrix matrix = policies.matrix();
    Map<ComponentId, VersionBound> bounds = new HashMap<>();
    Set<ComponentId> unheard = new HashSet<>();
    DependencyResolver resolver =
        new DependencyResolver(
            versions,
            matrix,
            component -> {
              // The task's own component is already chosen, perhaps explicitly and above its bound.
              if (component.equals(asked.component())) {
                return VersionBound.NONE;
              }
              if (awaits(component)) {
                unheard.add(component);
              }
              return bounds.computeIfAbsent(component, is -> bound(is, node));
            },
            Component.API_VERSION);
    Resolution resolution =
        resolver.resolve(asked.component(), VersionRange.exactly(asked.version()));
    // Rules only exclude versions, so a resolution that fails without them fails with them too.
    if (resolution instanceof Resolution.Selected && !unheard.isEmpty()) {
      return awaited(unheard);
    }
    Besides besides = besides(resolution, log);
    if (answers.size() >= MAX_REMEMBERED) {
      answers.clear();
    }
    if (unheard.isEmpty()) {
      answers.put(asked, new Answer(log, matrix, Map.copyOf(bounds), besides));
    }
    return besides;
  }

  private static Besides besides(Resolution resolution, ReleaseLog log) {
    return switch (resolution) {
      case Resolution.Refused refused -> new Besides.Missing(refused.text());
      case Resolution.Selected(List<PublishedVersion> order, List<String> remarks) -> {
        remarks.forEach(remark -> LOG.info("selected for {}: {}", order.getLast(), remark));
        yield new Besides.Found(
            order.subList(0, order.size() - 1).stream()
                .flatMap(one -> log.release(one.component(), one.version()).stream())
                .map(one -> ComponentRegistry.released(one.verified().manifest()))
                .toList());
      }
    };
  }

  private static Besides awaited(Set<ComponentId> components) {
    return new Besides.Awaited(
        "the update rules of %s are still being fetched".formatted(new TreeSet<>(components)));
  }

  /** Whether the update rules are still awaited; the listeners are called when they arrive. */
  private boolean awaits(ComponentId component) {
    Runnable heard =
        awaited.computeIfAbsent(
            component,
            _ ->
                () -> {
                  awaited.remove(component);
                  registry.changed();
                });
    boolean awaits = policies.awaits(component, heard);
    if (!awaits) {
      awaited.remove(component);
    }
    return awaits;
  }
}
