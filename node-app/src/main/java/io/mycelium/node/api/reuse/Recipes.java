package io.mycelium.node.api.reuse;

import io.mycelium.actors.event.HybridClock;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.registry.PolicedReleaseView;
import io.mycelium.actors.release.PolicyCache;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.step.ReuseDecisions;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.actors.version.ComponentVersionRegistry;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.setting.SecretWrites;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.audit.setting.SettingLog;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.release.Release;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.operator.Spelling;
import io.mycelium.fleet.routes.SettingsApi;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.KnownLog;
import io.mycelium.node.wiring.NodeContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Makes the {@link Recipe} of a component from the fleet's present state. Calls block, and throw
 * their refusals.
 *
 * @param secrets the names of a component's secrets
 */
public record Recipes(
    NodeContext context, EntityClient asking, Function<ComponentId, Set<String>> secrets) {
  /** Has no pin of its own, and is no canary. */
  private static final NodeId ANY_NODE = new NodeId("0".repeat(Digest.HEX_LENGTH));

  private static final Duration RULES_LIMIT = Duration.ofSeconds(10);
  private static final Duration POLL = Duration.ofMillis(2);

  /** The recipe of the release that a new task with this range would run. */
  public Recipe of(ComponentId component, VersionRange range, String operation) {
    ComponentRegistry registry = context.registry();
    if (!KnownLog.await(registry, asking)) {
      throw new ApiException(
          ApiError.UNAVAILABLE, "this node is behind with the release log; try again");
    }
    List<Release> releases = releases(component, range);
    Manifest manifest = releases.getFirst().verified().manifest();
    if (manifest.runsSteps()) {
      throw new IllegalArgumentException(
          "%s runs steps itself, so it can be neither a step nor reused; name the component of a step"
              .formatted(component));
    }
    NavigableMap<Long, Map<SettingId, String>> timeline = timeline(component);
    awaitSettled(timeline.lastKey());
    Map<SettingId, String> settings = timeline.lastEntry().getValue();
    return new Recipe(
        component,
        manifest.version(),
        Recipe.contentOf(releases, component, operation),
        digest(component, settings),
        leftOut(manifest, operation),
        !offers(manifest).isEmpty()
            || releases.stream().anyMatch(release -> release.bundles().count() > 1)
            || settings.keySet().stream().anyMatch(id -> !id.on().equals(SettingsApi.ALL)));
  }

  /** The plan with a recipe, if it has the option {@code reuse}. */
  public JobPlan applied(JobPlan plan) {
    NetworkTask.Need need = plan.template().loads().getFirst();
    Work work = plan.template().work();
    return work.options().reuse() == null
        ? plan
        : plan.withRecipe(of(need.component(), need.range(), work.operation()));
  }

  /** The digest of a component's settings from each time on. */
  public NavigableMap<Long, Digest> settings(ComponentId component) {
    NavigableMap<Long, Digest> digests = new TreeMap<>();
    timeline(component).forEach((timeMs, values) -> digests.put(timeMs, digest(component, values)));
    return digests;
  }

  /** A digest that changes with the settings of a recipe, and with each write to a secret. */
  public Digest settingsAndSecrets(Recipe recipe) {
    int writes =
        EntityClient.reading(() -> new SecretWrites(context.journal()).of(recipe.component()))
            .size();
    return writes == 0
        ? recipe.settings()
        : Recipe.digest(Map.of(recipe.settings().hex(), Integer.toString(writes)));
  }

  private NavigableMap<Long, Map<SettingId, String>> timeline(ComponentId component) {
    return EntityClient.reading(
        () -> new SettingLog(context.journal()).timeline(component.value()));
  }

  private Digest digest(ComponentId component, Map<SettingId, String> settings) {
    Map<String, String> fields = new HashMap<>(context.live().ownValues(component));
    settings.forEach((id, value) -> fields.put(id.toString(), value));
    return Recipe.digest(fields);
  }

  /** A task that starts earlier may get the settings before this change. */
  private void awaitSettled(long changedMs) {
    long ageMs = HybridClock.of(context.system()).millis() - Math.max(0, changedMs);
    Deadline.pauseUnlessInterrupted(
        ReuseDecisions.SETTLE.minusMillis(Math.clamp(ageMs, 0, ReuseDecisions.SETTLE.toMillis())));
  }

  /** The release that the update rules choose, and then its dependencies. */
  private List<Release> releases(ComponentId component, VersionRange asked) {
    ComponentRegistry registry = context.registry();
    VersionRange range = ComponentVersionRegistry.of(registry.log()).rangeForTask(component, asked);
    FleetView.ReleaseFacts newest =
        registry.resolve(component, range).orElseThrow(() -> unreleased(component, range));
    // A cache of its own, since a pin that was set a moment ago must count.
    PolicyCache rules = new PolicyCache(context.entities(), System::nanoTime);
    PolicedReleaseView view = new PolicedReleaseView(registry, rules);
    Deadline limit = Deadline.after(RULES_LIMIT);
    while (!limit.isOver() && !Thread.currentThread().isInterrupted()) {
      if (!rules.awaits(component, () -> {})) {
        FleetView.ReleaseFacts own = view.takenOn(ANY_NODE, newest, range);
        switch (view.besides(ANY_NODE, own)) {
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
      Deadline.pauseUnlessInterrupted(POLL);
    }
    throw new ApiException(
        ApiError.UNAVAILABLE,
        "the update rules for %s did not arrive within %d s; try again"
            .formatted(component, RULES_LIMIT.toSeconds()));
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

  private List<String> leftOut(Manifest manifest, String operation) {
    List<String> inputs = new ArrayList<>();
    if (manifest.program().map(program -> hasNetwork(program, operation)).orElse(true)) {
      inputs.add(manifest.program().isPresent() ? "the network" : "the network and its store");
    }
    if (!secrets.apply(manifest.component()).isEmpty()) {
      inputs.add("its secrets");
    }
    inputs.addAll(offers(manifest));
    return inputs;
  }

  private static boolean hasNetwork(Program program, String name) {
    Program.Operation operation = program.operations().get(name);
    return program.network()
        || (operation != null
            && (operation.health() != null
                || operation.command().stream().anyMatch(Program.PORT.asPredicate())));
  }

  private static List<String> offers(Manifest manifest) {
    return manifest.program().stream()
        .map(Program::sandbox)
        .flatMap(
            sandbox ->
                Stream.concat(
                    sandbox.folders().stream().map("the folder '%s'"::formatted),
                    sandbox.devices().stream().map("the device '%s'"::formatted)))
        .toList();
  }
}
