package io.mycelium.node.api.job;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Steps;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.option.TaskOption;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.OperationArguments;
import io.mycelium.distribution.bundle.OperationInput;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.operator.Spelling;
import io.mycelium.node.api.reuse.Recipes;
import io.mycelium.node.api.reuse.RunRecipes;
import io.mycelium.node.api.reuse.SharedTasks;
import io.mycelium.node.api.task.TaskBodies;
import io.mycelium.node.wiring.NodeContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the steps of runs with the rights of their submitters. Calls block, and throw refusals.
 */
public final class StepAdmission {
  /** A step is checked again after this time, and so follows tokens and withdrawals. */
  private static final Duration VALID = Duration.ofSeconds(2);

  /** The option of a step that is none of its tasks; see {@link Steps.Step}. */
  public static final String STDOUT = "stdout";

  private final NodeContext context;
  private final Launches launches;
  private final RunRecipes kept;
  private final Map<Asked, Admitted> recent = new ConcurrentHashMap<>();

  /** A run, as its events have it now. */
  public record Run(TaskId id, StoredTask task) {
    public String principal() {
      return task.state().order().cause().principal();
    }

    /** Differs for each submission and retry. */
    public String trace() {
      return SharedTasks.traceOf(id, task.state().order().cause().trace());
    }
  }

  private record Asked(TaskId run, String trace, Steps.Step step, boolean submits) {}

  /**
   * A step that may run.
   *
   * @param work without the input files and arguments of an item
   * @param declared the inputs of the operation, if it declares them
   * @param whyNotReused empty if the step takes earlier work
   */
  public record Admitted(
      SharedTasks.Asker asker,
      Work work,
      Optional<String> declared,
      String whyNotReused,
      Deadline end) {
    /**
     * The work with an item's arguments; throws an {@link IllegalArgumentException} for bad ones.
     */
    public Work work(Steps.Step step, Steps.Item item) {
      if (!step.itemArguments() && item.arguments().isEmpty()) {
        return work;
      }
      List<String> own = OperationArguments.ofTexts(declared, item.arguments());
      return work.withInput(
          OperationArguments.input(
              declared, Stream.concat(step.arguments().stream(), own.stream()).sorted().toList()));
    }

    /**
     * Without reuse, the run stands for the step's arguments, so that an id tells nothing about
     * them. An item's own can differ after a retry, so they count; erasable ones by the request.
     */
    public Digest key(Steps.Step step, Steps.Item item, Work own, TaskId run) {
      if (whyNotReused.isEmpty()) {
        return asker.recipe().key(own, asker.erasable() ? Recipe.ERASABLE : "");
      }
      String arguments =
          item.arguments().isEmpty()
              ? ""
              : "\n" + (asker.erasable() ? asker.trace() : Recipe.digest(item.arguments()).hex());
      return asker
          .recipe()
          .key(
              own.withInput(new byte[0]),
              run + "\n" + step.name() + "\n" + item.name() + arguments);
    }
  }

  public StepAdmission(NodeContext context, Launches launches) {
    this.context = context;
    this.launches = launches;
    this.kept = new RunRecipes(launches.asking(), context.journal());
  }

  /** Admits a step; if it {@code submits} tasks, this also adds the residents that they need. */
  public Admitted admit(Run run, Steps.Step step, boolean submits) {
    recent.values().removeIf(known -> known.end().isOver());
    Asked asked = new Asked(run.id(), run.trace(), step, submits);
    Admitted known = recent.get(asked);
    if (known == null) {
      known = check(run, step, submits);
      recent.put(asked, known);
    }
    return known;
  }

  /** The submitter's rights, if they include a component. */
  public Principal require(Run run, ComponentId component) {
    Principal who = launches.owners().rightsOf(run.principal());
    requireUse(who, component);
    // After a retry by somebody else, the first submitter can still read the run.
    String first = run.task().first().cause().principal();
    if (!first.equals(who.name())) {
      launches.owners().token(first).ifPresent(owner -> requireUse(owner, component));
    }
    return who;
  }

  private static void requireUse(Principal who, ComponentId component) {
    if (!who.mayUse(component.value())) {
      throw new ApiException(
          ApiError.FORBIDDEN,
          "token '%s' is limited to the components %s; use a token that includes %s"
              .formatted(who.name(), String.join(", ", who.components()), component));
    }
  }

  private Admitted check(Run run, Steps.Step step, boolean submits) {
    ComponentId component = new ComponentId(step.component());
    Principal who = require(run, component);
    Recipes recipes = launches.shared().recipes();
    Recipe recipe =
        kept.of(
            new RunRecipes.Attempt(run.id(), run.trace(), run.task().state().attempt()),
            step,
            submits,
            () -> recipes.of(component, VersionRange.parse(step.versions()), step.operation()));
    recipes.baselines().requireAllowed(recipe);
    Optional<String> declared = declaredInputs(step, recipe);
    Work work = work(step, declared);
    JobPlan plan = new JobPlan(recipe.task(work), List.of(), 0);
    TaskId example = TaskOrigin.Step.idOf(recipe.key(work, ""), 1);
    Submitter by = new Submitter(who.name(), who.role().name(), run.trace());
    var _ =
        submits
            ? launches.admission().admit(example, plan, by, _ -> false)
            : launches.admission().checked(example, plan, by, _ -> false);
    boolean erasable = run.task().isErasable();
    String doubt =
        erasable
            ? "its tasks are erasable"
            : recipe.leftOut().isEmpty()
                ? ""
                : "it can use " + String.join(" and ", recipe.leftOut());
    return new Admitted(
        new SharedTasks.Asker(
            who,
            run.trace(),
            recipe,
            recipes.settings(recipe),
            erasable,
            step.rerun(),
            step.reuse().orElse(false)),
        work,
        declared,
        step.reuse().map(wanted -> wanted ? "" : "its step says so").orElse(doubt),
        Deadline.after(VALID));
  }

  private Optional<String> declaredInputs(Steps.Step step, Recipe recipe) {
    Manifest manifest =
        context.registry().manifest(recipe.component(), recipe.version()).orElseThrow().manifest();
    Set<String> operations = new TreeSet<>(manifest.operations().keySet());
    if (!operations.isEmpty() && !operations.contains(step.operation())) {
      throw new IllegalArgumentException(
          "%s has no operation '%s'; %s"
              .formatted(
                  recipe.component(),
                  step.operation(),
                  Spelling.advice(step.operation(), operations)));
    }
    return Optional.ofNullable(manifest.declaration().extras().inputs().get(step.operation()));
  }

  private Work work(Steps.Step step, Optional<String> declared) {
    byte[] input =
        OperationArguments.input(
            step.itemArguments() ? declared.map(OperationInput::allOptional) : declared,
            step.arguments().stream().sorted().toList());
    return TaskBodies.of(
            new TaskSubmission(
                new TaskId("step"),
                "run-component",
                step.component(),
                "*",
                step.operation(),
                input,
                options(step)))
        .work();
  }

  private Map<String, String> options(Steps.Step step) {
    Map<String, TaskOption<?>> known = new TreeMap<>();
    TaskOptionTable.all().forEach(option -> known.put(option.name(), option));
    known.keySet().removeAll(Set.of("after", "after-job", "at", "batch", "offline", "reuse"));
    Map<String, String> options = new HashMap<>(step.options());
    options.remove(STDOUT, "true");
    for (String name : List.copyOf(options.keySet())) {
      TaskOption<?> option = known.get(name);
      if (option == null) {
        throw new IllegalArgumentException(
            "a step takes no option '%s'; %s"
                .formatted(
                    name, Spelling.advice(name.equals("on") ? "node" : name, known.keySet())));
      }
      if (option.namesNodes()) {
        options.put(
            name,
            TaskSubmission.items(options, name).stream()
                .map(
                    node ->
                        NodeNames.ID.matcher(node).matches()
                            ? node
                            : context.names().get().id(node))
                .collect(Collectors.joining(",")));
      }
    }
    return options;
  }

  /** See {@link Recipes#settingsAndSecrets}. */
  public Digest settingsAndSecrets(Recipe recipe) {
    return launches.shared().recipes().settingsAndSecrets(recipe);
  }
}
