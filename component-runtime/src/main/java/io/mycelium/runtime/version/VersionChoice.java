package io.mycelium.runtime.version;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The version chosen for a new lease, or the reason why there is none. */
public sealed interface VersionChoice {
  /**
   * The chosen version.
   *
   * @param because the human-readable reason
   * @param only whether no other version may be used instead
   */
  record Take(Version version, String because, boolean only) implements VersionChoice {}

  /** No version can be used; the reason is human-readable. */
  record None(String reason) implements VersionChoice {}

  /**
   * A request for a version.
   *
   * @param component the requested component
   * @param range the acceptable versions
   * @param node the node that will load the version
   * @param held the versions that are on that node already
   */
  record Ask(ComponentId component, VersionRange range, NodeId node, Set<Version> held) {
    /** Copies the set. */
    public Ask {
      held = Set.copyOf(held);
    }
  }

  /**
   * Chooses a version. A pin overrides everything. Otherwise the newest version within the policy's
   * bound is chosen; a range that begins above the bound is an explicit request, and gets its
   * newest version. A version that has failed on a node is avoided while there is another.
   *
   * @param matrix the nodes' observations
   * @param fresh whether the rules are recent; if not, a version that the node holds is preferred
   */
  static VersionChoice of(
      Ask ask,
      UpdateRules rules,
      boolean fresh,
      ComponentVersionRegistry registry,
      CompatibilityMatrix matrix) {
    VersionBound bound = rules.boundOn(ask.node());
    Version pin = bound.pin();
    if (pin != null) {
      return pinned(ask, pin, registry);
    }
    List<Version> usable =
        registry.versions(ask.component()).stream()
            .filter(is -> is.usable() && ask.range().contains(is.version()))
            .map(PublishedVersion::version)
            .toList();
    if (usable.isEmpty()) {
      return new None("no release of %s in %s can be used".formatted(ask.component(), ask.range()));
    }
    List<Version> within = usable.stream().filter(bound::allows).toList();
    List<Version> pool = within.isEmpty() ? usable : within;
    List<Version> here = pool.stream().filter(ask.held()::contains).toList();
    boolean keeps = !fresh && !here.isEmpty();
    return newest(
        ask.component(),
        keeps ? here : pool,
        matrix,
        keeps
            ? "kept while the update policy is unavailable"
            : because(rules, ask.node(), within.isEmpty()));
  }

  private static Take newest(
      ComponentId component, List<Version> pool, CompatibilityMatrix matrix, String because) {
    List<Version> newestFirst = pool.stream().sorted(Comparator.reverseOrder()).toList();
    Version newest = newestFirst.getFirst();
    Optional<String> objection = matrix.objection(component, newest, Component.API_VERSION);
    if (objection.isEmpty()) {
      return new Take(newest, because, false);
    }
    return newestFirst.stream()
        .filter(each -> matrix.objection(component, each, Component.API_VERSION).isEmpty())
        .findFirst()
        .map(each -> new Take(each, because + "; " + objection.get(), false))
        .orElseGet(
            () ->
                new Take(
                    newest,
                    "%s; %s, and there is no alternative".formatted(because, objection.get()),
                    false));
  }

  private static String because(UpdateRules rules, NodeId node, boolean asked) {
    if (asked) {
      return "the task requires a newer version than the fleet's " + rules.current();
    }
    Trial trial = rules.trial();
    if (trial != null && rules.isCanary(node)) {
      return "a canary of " + trial.version();
    }
    return rules
        .ceiling()
        .map(top -> "policy %s, the fleet is at %s".formatted(rules.policy(), top))
        .orElse("policy " + rules.policy());
  }

  private static VersionChoice pinned(Ask ask, Version pin, ComponentVersionRegistry registry) {
    Optional<PublishedVersion> published = registry.exactly(ask.component(), pin);
    if (published.filter(PublishedVersion::usable).isEmpty()) {
      return new None(
          "%s is pinned to %s, which is %s: unpin it"
              .formatted(
                  ask.component(),
                  pin,
                  published.map(PublishedVersion::withdrawal).orElse("not published")));
    }
    return ask.range().contains(pin)
        ? new Take(pin, "pinned", true)
        : new None(
            "%s is pinned to %s, which is not in %s: unpin it or ask for that version"
                .formatted(ask.component(), pin, ask.range()));
  }
}
