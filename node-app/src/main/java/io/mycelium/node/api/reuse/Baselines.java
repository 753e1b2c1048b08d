package io.mycelium.node.api.reuse;

import io.mycelium.actors.event.Feature;
import io.mycelium.actors.event.HybridClock;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.registry.PolicedReleaseView;
import io.mycelium.actors.release.PolicyCache;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.step.ReuseDecisions;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.NetworkTask.Need;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.audit.setting.SettingLog;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.release.Release;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.operator.Spelling;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.KnownLog;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the {@link Baseline} of new work, and checks that one may still run. Thread-safe; calls
 * block, and throw their refusals.
 */
public final class Baselines {
  private static final Duration RULES_LIMIT = Duration.ofSeconds(10);
  private static final Duration POLL = Duration.ofMillis(2);

  /** A baseline is checked again after this time. */
  private static final Duration VALID = Duration.ofSeconds(2);

  private final NodeContext context;
  private final EntityClient asking;
  private final VersionGate gate;
  private final Map<Checked, Deadline> allowed = new ConcurrentHashMap<>();

  private record Checked(NodeId node, ComponentId component, Baseline baseline) {}

  /**
   * The releases and settings of a new task.
   *
   * @param releases that of the component, and then its dependencies
   * @param settings the live ones of these releases
   * @param baseline null while a node is too old to keep one
   */
  record Current(
      List<Release> releases, Map<SettingId, String> settings, @Nullable Baseline baseline) {}

  public Baselines(NodeContext context, EntityClient asking, VersionGate gate) {
    this.context = context;
    this.asking = asking;
    this.gate = gate;
  }

  /** The template of a job with the baseline of this moment, once all nodes can keep one. */
  NetworkTask applied(NetworkTask template) {
    Need need = template.loads().getFirst();
    return areKept()
        ? template.withBaseline(
            current(Baseline.nodeOf(template), need.component(), need.range()).baseline())
        : template;
  }

  // COMPAT(0.6): 0.4.0 can't read the size of groups.
  boolean allowsGroups() {
    return gate.allows(Feature.ITEM_GROUPS);
  }

  private boolean areKept() {
    return gate.allows(Feature.BASELINES);
  }

  Current current(NodeId node, ComponentId component, VersionRange range) {
    if (!KnownLog.await(context.registry(), asking)) {
      throw new ApiException(
          ApiError.UNAVAILABLE, "this node is behind with the release log; try again");
    }
    // A cache of its own, since a pin that was set a moment ago must count.
    PolicyCache rules = new PolicyCache(context.entities(), System::nanoTime);
    PolicedReleaseView view = new PolicedReleaseView(context.registry(), rules);
    List<Release> releases = releases(node, component, range, rules);
    Release own = releases.getFirst();
    boolean isKept = areKept();
    List<ComponentId> components =
        isKept ? releases.stream().map(Release::component).toList() : List.of(component);
    Map.Entry<Long, Map<SettingId, String>> settings = timeline(components).lastEntry();
    if (!isKept || !own.traits().program()) {
      awaitSettled(settings.getKey());
    }
    Baseline baseline =
        new Baseline(
            own.version(),
            !view.bound(component, node).allows(own.version()),
            releases.stream()
                .skip(1)
                .map(each -> new Need(each.component(), VersionRange.exactly(each.version())))
                .toList(),
            byName(settings.getValue()));
    for (ComponentId each : components) {
      baseline = baseline.withFile(each, Recipe.digest(context.live().ownValues(each)));
    }
    return new Current(releases, settings.getValue(), isKept ? baseline : null);
  }

  /** Live settings in the form that a baseline has. */
  static Map<String, String> byName(Map<SettingId, String> settings) {
    return settings.entrySet().stream()
        .collect(Collectors.toMap(each -> each.getKey().toString(), Map.Entry::getValue));
  }

  /** Refuses the tasks of a recipe if one of its releases is withdrawn or rolled back. */
  public void requireAllowed(Recipe recipe) {
    requireAllowed(Baseline.ANY_NODE, recipe.component(), recipe.baseline());
  }

  /** The same for the template of a job. */
  public void requireAllowed(NetworkTask template) {
    requireAllowed(
        Baseline.nodeOf(template), template.loads().getFirst().component(), template.baseline());
  }

  private void requireAllowed(NodeId node, ComponentId component, @Nullable Baseline baseline) {
    allowed.values().removeIf(Deadline::isOver);
    if (baseline == null || allowed.containsKey(new Checked(node, component, baseline))) {
      return;
    }
    PolicyCache rules = new PolicyCache(context.entities(), System::nanoTime);
    Deadline limit = Deadline.after(RULES_LIMIT);
    for (Need need : baseline.releases(component)) {
      while (rules.awaits(need.component(), () -> {})) {
        pause(need.component(), limit);
      }
    }
    Optional<String> objection =
        new PolicedReleaseView(context.registry(), rules).objection(node, component, baseline);
    if (objection.isPresent()) {
      throw new ApiException(ApiError.CONFLICT, Baseline.lost(objection.get()));
    }
    allowed.put(new Checked(node, component, baseline), Deadline.after(VALID));
  }

  /** The live settings of components from each time on. */
  NavigableMap<Long, Map<SettingId, String>> timeline(List<ComponentId> components) {
    Set<String> names = components.stream().map(ComponentId::value).collect(Collectors.toSet());
    return EntityClient.reading(() -> new SettingLog(context.journal()).timeline(names));
  }

  /** A task that starts earlier may get the settings before this change. */
  private void awaitSettled(long changedMs) {
    long ageMs = HybridClock.of(context.system()).millis() - Math.max(0, changedMs);
    Deadline.pauseUnlessInterrupted(
        ReuseDecisions.SETTLE.minusMillis(Math.clamp(ageMs, 0, ReuseDecisions.SETTLE.toMillis())));
  }

  /** The release that the update rules choose, and then its dependencies. */
  private List<Release> releases(
      NodeId node, ComponentId component, VersionRange asked, PolicyCache rules) {
    ComponentRegistry registry = context.registry();
    VersionRange range = ComponentVersionRegistry.of(registry.log()).rangeForTask(component, asked);
    FleetView.ReleaseFacts newest =
        registry.resolve(component, range).orElseThrow(() -> unreleased(component, range));
    PolicedReleaseView view = new PolicedReleaseView(registry, rules);
    for (Deadline limit = Deadline.after(RULES_LIMIT); ; pause(component, limit)) {
      if (!rules.awaits(component, () -> {})) {
        FleetView.ReleaseFacts own = view.takenOn(node, newest, range);
        switch (view.besides(node, own)) {
          case FleetView.Besides.Found(var others) -> {
            return Stream.concat(Stream.of(own), others.stream())
                .flatMap(each -> registry.log().release(each.component(), each.version()).stream())
                .toList();
          }
          case FleetView.Besides.Missing(String text) ->
              throw new ApiException(ApiError.NOT_FOUND, text);
          case FleetView.Besides.Awaited _ -> {}
        }
      }
    }
  }

  private static void pause(ComponentId awaited, Deadline limit) {
    if (limit.isOver() || Thread.currentThread().isInterrupted()) {
      throw new ApiException(
          ApiError.UNAVAILABLE,
          "the update rules for %s did not arrive within %d s; try again"
              .formatted(awaited, RULES_LIMIT.toSeconds()));
    }
    Deadline.pauseUnlessInterrupted(POLL);
  }

  private ApiException unreleased(ComponentId component, VersionRange range) {
    ComponentRegistry registry = context.registry();
    List<String> known = registry.log().components().stream().map(ComponentId::value).toList();
    return new ApiException(
        ApiError.NOT_FOUND,
        known.contains(component.value())
            ? "component %s has no release in %s; %s"
                .formatted(
                    component,
                    range,
                    registry.whyNone(component, range).orElse("'mycelium get releases' lists them"))
            : "there is no component '%s'; publish it first%s"
                .formatted(
                    component,
                    Spelling.nearest(component.value(), known)
                        .map(". Did you mean '%s'?"::formatted)
                        .orElse("")));
  }
}
