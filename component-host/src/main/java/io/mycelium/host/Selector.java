package io.mycelium.host;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.host.HostException.Reason;
import io.mycelium.runtime.version.CompatibilityMatrix;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import io.mycelium.runtime.version.DependencyResolver;
import io.mycelium.runtime.version.PublishedVersion;
import io.mycelium.runtime.version.Resolution;
import io.mycelium.runtime.version.UpdateRules;
import io.mycelium.runtime.version.VersionBound;
import io.mycelium.runtime.version.VersionChoice;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Selects the versions for a request by the rules of a node. Pure.
 *
 * @param kept the versions that the request has last had
 * @param policy how far each component may move from there
 */
record Selector(
    ReleaseLog log,
    NodeId node,
    Map<ComponentId, Version> kept,
    Function<ComponentId, UpdatePolicy> policy) {
  private static final int MAX_NAMED = 5;
  private static final VersionBound NO_VERSION = VersionBound.pinned(new Version(0, 0, 0, "none"));

  /** One version of each component that is needed, the requested one last. */
  SequencedMap<ComponentId, Version> select(Request request) {
    ComponentId component = request.component();
    VersionRange range = registry().rangeForTask(component, request.range());
    VersionChoice.Ask ask = new VersionChoice.Ask(component, range, node, Set.of());
    if (!(VersionChoice.of(ask, rules(component), true, registry(), CompatibilityMatrix.EMPTY)
        instanceof VersionChoice.Take take)) {
      throw none(request);
    }
    Resolution best = resolve(component, VersionRange.exactly(take.version()), take.version());
    Resolution found =
        best instanceof Resolution.Refused ? resolve(component, range, take.version()) : best;
    return switch (found) {
      case Resolution.Selected selected -> inOrder(selected.loadOrder());
      case Resolution.Refused refused ->
          throw new HostException(
              Reason.NOT_FOUND,
              "%s can't be used: %s; publish what is missing, or ask for another range"
                  .formatted(request, refused.text()));
    };
  }

  /**
   * A new dependency comes in, and a kept one leaves its bound, only if the component needs that.
   */
  private Resolution resolve(ComponentId component, VersionRange range, Version highest) {
    VersionBound own = new VersionBound(null, highest, "the update policy");
    List<VersionBound.OfComponents> strictestFirst =
        List.of(
            each -> kept.containsKey(each) ? rules(each).boundOn(node) : NO_VERSION,
            each -> rules(each).boundOn(node),
            VersionBound.OfComponents.NONE);
    Resolution found = new Resolution.Refused(List.of());
    for (VersionBound.OfComponents others : strictestFirst) {
      if (found instanceof Resolution.Refused) {
        found =
            resolver(each -> each.equals(component) ? own : others.of(each))
                .resolve(component, range);
      }
    }
    return found;
  }

  private DependencyResolver resolver(VersionBound.OfComponents bounds) {
    return new DependencyResolver(
        registry(), CompatibilityMatrix.EMPTY, bounds, Component.API_VERSION);
  }

  private ComponentVersionRegistry registry() {
    return ComponentVersionRegistry.of(log);
  }

  /** The rules of a fleet that has rolled out all that the policy allows. */
  private UpdateRules rules(ComponentId component) {
    Version current = kept.get(component);
    if (current == null) {
      return UpdateRules.NONE;
    }
    var same = io.mycelium.runtime.version.UpdatePolicy.valueOf(policy.apply(component).name());
    UpdateRules rules = UpdateRules.NONE.with(same, List.of()).at(current);
    return rules
        .candidate(component, registry(), CompatibilityMatrix.EMPTY, null)
        .map(rules::at)
        .orElse(rules);
  }

  private static SequencedMap<ComponentId, Version> inOrder(List<PublishedVersion> loadOrder) {
    SequencedMap<ComponentId, Version> versions = new LinkedHashMap<>();
    loadOrder.forEach(each -> versions.put(each.component(), each.version()));
    return versions;
  }

  private HostException none(Request request) {
    Optional<Release> withdrawn =
        log.newestFirst(request.component())
            .filter(release -> request.range().contains(release.version()))
            .findFirst();
    if (withdrawn.isPresent()) {
      return new HostException(
          Reason.WITHDRAWN,
          "%s %s can't be used: %s; no other release is in %s, so publish one, or ask for another range"
              .formatted(
                  request.component(),
                  withdrawn.get().version(),
                  withdrawn.get().whyUnusable().orElse(""),
                  request.range()));
    }
    List<Version> others =
        log.newestFirst(request.component())
            .filter(Release::isUsable)
            .limit(MAX_NAMED)
            .map(Release::version)
            .toList();
    return new HostException(
        Reason.NOT_FOUND,
        "the release log has no %s; publish it, or ask for %s"
            .formatted(
                request,
                others.isEmpty()
                    ? "a component such as " + log.components().stream().limit(MAX_NAMED).toList()
                    : "one of the versions "
                        + others.stream()
                            .map(Version::toString)
                            .collect(Collectors.joining(", "))));
  }
}
