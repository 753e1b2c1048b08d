package io.mycelium.audit.replay;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.audit.attest.Provenance;
import io.mycelium.audit.replay.TracedTask.Awaited;
import io.mycelium.distribution.Digest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the tasks and the inputs of one run that have supplied the files of its steps. The record
 * gives the steps that a step needs, and the names of a file and its item tell equal content apart.
 */
final class RunSuppliers {
  private static final String OF_RUN = "the run's inputs";

  private final Lineage lineage;
  private final TracedTask run;
  private final String starter;
  private final Map<String, Step> steps = new LinkedHashMap<>();
  private final Map<String, Place> places = new HashMap<>();

  /** The run's inputs; a key stays when its files have been followed. */
  private final Map<TracedTask.Key, List<Input>> inputs = new LinkedHashMap<>();

  private final List<Input> unreadLists = new ArrayList<>();
  private final Map<Awaited, List<TaskFile>> fromPredecessors = new LinkedHashMap<>();
  private boolean tookAllInputs;
  private boolean tookUnreadLists;

  /** The tasks of a step in all attempts, by item; those of one item in the order of time. */
  private static final class Step {
    private final String name;
    private final List<String> needs;
    private final Map<String, List<String>> items = new LinkedHashMap<>();
    private final Set<TaskFile> followedLists = new HashSet<>();
    private @Nullable Map<Digest, List<Maker>> makers;
    private boolean isTaken;

    Step(StepsRecorded.Step step) {
      this.name = step.name();
      this.needs = step.needs();
    }
  }

  private record Place(Step step, String item) {}

  /** A task that has passed a file on as {@code ITEM/FILE}. */
  private record Maker(Step step, String task, String name) {}

  /** An input of the run; {@code from} is null for one of its submission. */
  private record Input(@Nullable Awaited from, TaskFile file) {}

  /** A task that has received files at an index; {@code sources} collects their origins. */
  private record Use(String task, List<Step> needs, String item, long index, Set<String> sources) {}

  RunSuppliers(Lineage lineage, String id) {
    this.lineage = lineage;
    this.run = lineage.task(id);
    this.starter = "run " + id;
    lineage.runs.read(id, event -> event.steps().forEach(this::add));
    lineage.lists.expand(run.given(0)).forEach(file -> add(new Input(null, file)));
    run.awaited.forEach(
        (from, files) -> lineage.lists.expand(files).forEach(file -> add(new Input(from, file))));
  }

  private void add(StepsRecorded.Step recorded) {
    Step step = steps.computeIfAbsent(recorded.name(), _ -> new Step(recorded));
    for (StepsRecorded.Item item : recorded.changed()) {
      List<String> known = step.items.getOrDefault(item.name(), List.of());
      if (!item.task().isEmpty() && !known.contains(item.task()) && lineage.fits(places.size())) {
        step.items.put(
            item.name(),
            List.copyOf(Stream.concat(known.stream(), Stream.of(item.task())).toList()));
        places.putIfAbsent(item.task(), new Place(step, item.name()));
      }
    }
  }

  private void add(Input input) {
    if (StoredLists.isList(input.file())) {
      unreadLists.add(input);
    } else {
      inputs.computeIfAbsent(TracedTask.Key.of(input.file()), _ -> new ArrayList<>(1)).add(input);
    }
  }

  /** Counts a task that the run has started, and follows its inputs. */
  void visit(String id) {
    TracedTask task = lineage.task(id);
    Place place = places.get(id);
    String owner = place == null ? starter : named(place.step());
    if (!lineage.observer().visit(task, 0, owner)) {
      return;
    }
    List<TaskFile> files = new ArrayList<>();
    for (TaskFile file : task.given(0)) {
      // All items of a step may share a list.
      if (place == null || !StoredLists.isList(file) || place.step().followedLists.add(file)) {
        files.add(file);
      }
    }
    supply(task, files, lineage.groups.add(task, 0, owner, starter));
  }

  /** Follows some inputs of a task that the run has started. */
  void supply(TracedTask task, List<TaskFile> files, Set<String> sources) {
    Place place = places.get(task.id);
    List<Step> needs =
        place == null
            ? List.copyOf(steps.values())
            : place.step().needs.stream().filter(steps::containsKey).map(steps::get).toList();
    Use use = new Use(task.id, needs, place == null ? "" : place.item(), task.submitted, sources);
    lineage.lists.expand(files).forEach(file -> follow(use, file));
  }

  /** Follows some outputs of the run. */
  void outputs(List<TaskFile> files) {
    lineage.observer().useOutputsOf(run.id);
    Use use = new Use(run.id, List.copyOf(steps.values()), "", Long.MAX_VALUE, new HashSet<>());
    lineage.lists.expand(files).forEach(file -> follow(use, file));
  }

  /** Follows the files that have come from the run's predecessors. */
  void finish() {
    fromPredecessors.forEach(lineage::follow);
  }

  private void follow(Use use, TaskFile file) {
    if (StoredLists.isList(file)) {
      lineage.unread(use.task());
      if (!lineage.observer().allowsGuesses()) {
        return;
      }
      use.needs().forEach(step -> takeAll(use, step));
      takeAllInputs();
      if (use.needs().isEmpty()) {
        use.sources().add(OF_RUN);
      }
      return;
    }
    TracedTask.Key key = TracedTask.Key.of(file);
    boolean isInput = takeInput(use, file);
    if (takeNamed(use, file, task -> task.passedOn().contains(key)) || isInput) {
      return;
    }
    if (takeNamed(use, file, task -> task.mayHaveMade(key))) {
      takeUnreadLists();
    } else if (!takeEqual(use, file)) {
      if (!lineage.observer().allowsGuesses()
          && inputs.keySet().stream().noneMatch(input -> input.digest().equals(file.digest()))) {
        lineage.observer().gapOf(file, use.task(), Provenance.NO_ORIGIN);
        return;
      }
      use.sources().add(OF_RUN);
      if (unreadLists.stream().anyMatch(list -> list.from() != null)) {
        takeUnreadLists();
      } else {
        take(new Input(null, file));
      }
    }
  }

  /** Takes, from each needed step, the first task that fits among the items that a name has. */
  private boolean takeNamed(Use use, TaskFile file, Predicate<TracedTask> fits) {
    List<String> items = itemsIn(file.name(), use.item());
    boolean found = false;
    for (Step step : use.needs()) {
      for (String item : items) {
        Optional<TracedTask> task = earlier(use, step.items.getOrDefault(item, List.of()), fits);
        if (task.isPresent()) {
          take(use, step, task.get());
          found = true;
          break;
        }
      }
    }
    return found;
  }

  /** A supplier's item is among the folders of the file's name, or begins the user's item. */
  private static List<String> itemsIn(String name, String item) {
    List<String> items = new ArrayList<>();
    List<String> folders = Lineage.folders(name);
    for (String folder : folders.reversed()) {
      items.add(folder);
      Lineage.folders(folder).forEach(outer -> items.add(folder.substring(outer.length() + 1)));
    }
    items.addAll(Lineage.folders(item + "/").reversed());
    items.add("");
    return items;
  }

  private Optional<TracedTask> earlier(Use use, List<String> tasks, Predicate<TracedTask> fits) {
    return tasks.reversed().stream()
        .map(lineage::task)
        .filter(task -> (task.isAbsent() || task.precedes(0, use.index())) && fits.test(task))
        .findFirst();
  }

  /** Takes a task of a needed step that has made the content, if the names don't lead to one. */
  private boolean takeEqual(Use use, TaskFile file) {
    Stream<Maker> makers =
        use.needs().stream()
            .flatMap(step -> makers(step).getOrDefault(file.digest(), List.of()).stream())
            .filter(maker -> lineage.task(maker.task()).precedes(0, use.index()))
            .distinct();
    List<Maker> found = (lineage.observer().allowsGuesses() ? makers.limit(1) : makers).toList();
    meant(use, file, found, Maker::name)
        .forEach(maker -> take(use, maker.step(), lineage.task(maker.task())));
    return !found.isEmpty();
  }

  /** Of suppliers of equal content, the one whose whole name fits; else none, and a gap. */
  private <T> List<T> meant(Use use, TaskFile file, List<T> all, Function<T, String> name) {
    if (all.size() <= 1 || lineage.observer().allowsGuesses()) {
      return all;
    }
    List<T> named =
        all.stream().filter(each -> fits(name.apply(each), use.item(), file.name())).toList();
    if (named.size() == 1) {
      return named;
    }
    lineage.observer().gapOf(file, use.task(), "several possible origins");
    return List.of();
  }

  /** A step gets a file under its whole name, below the folder of its item, or as its item. */
  private static boolean fits(String supplied, String item, String name) {
    return endsWith(name, supplied)
        || (!item.isEmpty() && endsWith(supplied, item + "/" + name))
        || (!name.contains("/") && endsWith(item, name) && endsWith(supplied, item));
  }

  private static boolean endsWith(String path, String end) {
    return ("/" + path).endsWith("/" + end);
  }

  private Map<Digest, List<Maker>> makers(Step step) {
    if (step.makers == null) {
      Map<Digest, List<Maker>> makers = new HashMap<>();
      for (Map.Entry<String, List<String>> item : step.items.entrySet()) {
        String folder = item.getKey().isEmpty() ? "" : item.getKey() + "/";
        for (String task : item.getValue()) {
          if (lineage.fits(makers.size())) {
            for (TracedTask.Key file : lineage.task(task).passedOn()) {
              makers
                  .computeIfAbsent(file.digest(), _ -> new ArrayList<>(1))
                  .add(new Maker(step, task, folder + file.name()));
            }
          }
        }
      }
      step.makers = makers;
    }
    return step.makers;
  }

  private void takeAll(Use use, Step step) {
    use.sources().add(named(step));
    if (!step.isTaken) {
      step.isTaken = true;
      for (List<String> tasks : step.items.values()) {
        earlier(use, tasks, _ -> true).ifPresent(task -> lineage.reach(task, 0));
      }
    }
  }

  private void take(Use use, Step step, TracedTask task) {
    use.sources().add(named(step));
    if (task.hasUnreadList()) {
      lineage.unread(task.id);
    }
    lineage.reach(task, 0);
  }

  private boolean takeInput(Use use, TaskFile file) {
    List<Input> files = inputs.get(TracedTask.Key.of(file));
    if (files == null) {
      return false;
    }
    use.sources().add(OF_RUN);
    // Equal files of the submission have one origin.
    if (lineage.observer().allowsGuesses() || files.stream().allMatch(is -> is.from() == null)) {
      files.forEach(this::take);
      files.clear();
    } else {
      meant(use, file, files, input -> input.file().name()).forEach(this::take);
    }
    return true;
  }

  /** The record does not say whether a step reads the run's inputs. */
  private void takeAllInputs() {
    if (!tookAllInputs) {
      tookAllInputs = true;
      inputs.values().forEach(files -> files.forEach(this::take));
      takeUnreadLists();
    }
  }

  private void takeUnreadLists() {
    if (!tookUnreadLists) {
      tookUnreadLists = true;
      unreadLists.forEach(this::take);
    }
  }

  private void take(Input input) {
    Awaited from = input.from();
    if (from == null) {
      lineage.give(run, List.of(input.file()));
    } else {
      fromPredecessors.computeIfAbsent(from, _ -> new ArrayList<>()).add(input.file());
    }
  }

  private static String named(Step step) {
    return "step '" + step.name + "'";
  }
}
