package io.mycelium.node.api.reuse;

import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.setting.SecretWrites;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.release.Release;
import io.mycelium.fleet.routes.SettingsApi;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.wiring.NodeContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the {@link Recipe} of a component from the fleet's present state. Calls block, and throw
 * their refusals.
 *
 * @param secrets the names of a component's secrets
 */
public record Recipes(
    NodeContext context,
    EntityClient asking,
    Baselines baselines,
    Function<ComponentId, Set<String>> secrets) {
  /** The recipe of the release that a new task with this range would run. */
  public Recipe of(ComponentId component, VersionRange range, String operation) {
    Baselines.Current current = baselines.current(Baseline.ANY_NODE, component, range);
    List<Release> releases = current.releases();
    Manifest manifest = releases.getFirst().verified().manifest();
    if (manifest.runsSteps()) {
      throw new IllegalArgumentException(
          "%s runs steps itself, so it can be neither a step nor reused; name the component of a step"
              .formatted(component));
    }
    Map<SettingId, String> settings = current.settings();
    Baseline baseline = current.baseline();
    return new Recipe(
        component,
        manifest.version(),
        Recipe.contentOf(releases, component, operation),
        digest(components(component, baseline), settings),
        leftOut(manifest, operation),
        !offers(manifest).isEmpty()
            || releases.stream().anyMatch(release -> release.bundles().count() > 1)
            || settings.keySet().stream().anyMatch(id -> !id.on().equals(SettingsApi.ALL)),
        baseline);
  }

  /**
   * The plan that a job stores. It has a baseline of this moment, with the option {@code reuse} in
   * a recipe.
   */
  public JobPlan applied(JobPlan asked) {
    JobPlan plan = asked.batch() > 1 && baselines.allowsGroups() ? asked.grouped() : asked;
    NetworkTask template = plan.template().withBaseline(null);
    NetworkTask.Need need = template.loads().getFirst();
    Work work = template.work();
    return work.options().reuse() == null
        ? plan.with(baselines.applied(template))
        : plan.withRecipe(of(need.component(), need.range(), work.operation()));
  }

  /** Whether a job's live settings are no longer the current ones; false if it has kept none. */
  public boolean hasOtherSettings(JobPlan plan) {
    Baseline baseline =
        plan.recipe() == null ? plan.template().baseline() : plan.recipe().baseline();
    if (baseline == null) {
      return false;
    }
    ComponentId component = plan.template().loads().getFirst().component();
    Map<SettingId, String> now =
        baselines.timeline(components(component, baseline)).lastEntry().getValue();
    return !Baseline.live(baseline.settings()).equals(Baselines.byName(now));
  }

  /** The digest of the settings of a recipe's components from each time on. */
  public NavigableMap<Long, Digest> settings(Recipe recipe) {
    List<ComponentId> components = components(recipe.component(), recipe.baseline());
    NavigableMap<Long, Digest> digests = new TreeMap<>();
    baselines
        .timeline(components)
        .forEach((timeMs, values) -> digests.put(timeMs, digest(components, values)));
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

  /** The components whose settings are part of a key; the task's own comes first. */
  private static List<ComponentId> components(ComponentId own, @Nullable Baseline baseline) {
    return baseline == null
        ? List.of(own)
        : baseline.releases(own).stream().map(NetworkTask.Need::component).toList();
  }

  /** INVARIANT: if no dependency has settings, the digest is that of earlier versions. */
  private Digest digest(List<ComponentId> components, Map<SettingId, String> settings) {
    Map<String, String> fields = new HashMap<>(context.live().ownValues(components.getFirst()));
    for (ComponentId other : components.subList(1, components.size())) {
      context.live().ownValues(other).forEach((key, value) -> fields.put(other + ":" + key, value));
    }
    settings.forEach((id, value) -> fields.put(id.toString(), value));
    return Recipe.digest(fields);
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
