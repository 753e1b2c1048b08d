package io.mycelium.audit.replay;

import io.mycelium.actors.step.RunSteps;
import io.mycelium.audit.attest.Provenance;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the steps that a history has only because a reused step of an earlier run needed them.
 * Their inputs and arguments may name samples that were removed since.
 */
final class EarlierSteps {
  private final Runs runs;
  private final Set<String> roots = new HashSet<>();
  private final Set<String> suppliers = new HashSet<>();

  /**
   * Leaves out the arguments of the earlier steps, and the names of files that only they have read.
   *
   * @param shown the inputs of the other steps
   * @param names the first name of each of those, by digest
   */
  record Cover(Set<String> earlier, Set<Provenance.File> shown, Map<String, String> names) {
    Provenance.File input(String step, Provenance.File file) {
      return earlier.contains(step) && !shown.contains(file) ? file.unnamed() : file;
    }

    Provenance.Step step(Provenance.Step step) {
      if (!earlier.contains(step.id())) {
        return step;
      }
      List<Provenance.File> inputs =
          step.inputs().stream().map(file -> input(step.id(), file)).toList();
      return new Provenance.Step(
          step.id(), step.name(), step.execution(), null, inputs, step.outputs(), step.events());
    }

    Provenance.Given given(Provenance.Given file) {
      return earlier.isEmpty()
          ? file
          : new Provenance.Given(names.getOrDefault(file.digest(), ""), file.digest(), file.by());
    }
  }

  EarlierSteps(Runs runs) {
    this.runs = runs;
  }

  /** Takes the attested task or run. */
  void addRoot(String task) {
    roots.add(task);
  }

  /** Takes a run whose outputs the history uses, or the maker of an uploaded file. */
  void addSupplier(String task) {
    suppliers.add(task);
  }

  /** The cover for the steps of a history, which are in the order in which they ended. */
  Cover coverOf(List<Provenance.Step> steps) {
    Cover cover = new Cover(new HashSet<>(), new HashSet<>(), new HashMap<>());
    boolean hasRuns = steps.stream().anyMatch(this::isOfRun);
    Set<String> attested = hasRuns ? withTheirRuns(roots) : roots;
    Set<String> supplying = hasRuns ? withTheirRuns(suppliers) : suppliers;
    for (Provenance.Step step : steps.reversed()) {
      String task = step.execution().task();
      boolean isNeeded =
          cover.earlier().isEmpty() || step.outputs().stream().anyMatch(cover.names()::containsKey);
      if (attested.contains(task) || (isNeeded && (!isOfRun(step) || supplying.contains(task)))) {
        cover.shown().addAll(step.inputs());
        step.inputs().forEach(file -> cover.names().put(file.digest(), file.name()));
      } else {
        cover.earlier().add(step.id());
      }
    }
    return cover;
  }

  private boolean isOfRun(Provenance.Step step) {
    return runs.isRun(step.execution().startedBy());
  }

  /** The tasks, and all steps of their runs. A step stands for the last run that had it. */
  private Set<String> withTheirRuns(Set<String> tasks) {
    Map<String, String> lastRuns = new HashMap<>();
    tasks.stream().filter(runs::isRun).forEach(run -> lastRuns.put(run, run));
    if (lastRuns.size() < tasks.size()) {
      runs.marks(
          mark -> {
            if (tasks.contains(mark.item().task())) {
              lastRuns.put(mark.item().task(), mark.run());
            }
          });
    }
    Set<String> all = new HashSet<>(tasks);
    for (String run : Set.copyOf(lastRuns.values())) {
      RunSteps record = runs.steps(run);
      record.steps().stream()
          .flatMap(step -> record.items(step.name()).stream())
          .forEach(item -> all.add(item.task()));
    }
    return all;
  }
}
