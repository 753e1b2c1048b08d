package io.mycelium.pipelines;

import io.mycelium.api.FileLists;
import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.FileNames;
import io.mycelium.api.Steps;
import io.mycelium.api.TaskFailedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Some outputs of a step, or some inputs of the run.
 *
 * @param folder comes before the name of each file; empty, or with its slash
 */
record Source(String step, Glob glob, String folder, Field at) {
  /** Stands for the files of the run. */
  static final String INPUT = "input";

  private static final int MAX_SHOWN = 3;

  /** The files of one task, under their own names; {@code item} is empty outside of a fan-out. */
  record Batch(String item, List<Entry> files) {
    String nameOf(Entry file) {
      return item.isEmpty() ? file.name() : item + "/" + file.name();
    }
  }

  /** Reads {@code STEP} or {@code STEP/GLOB}. */
  static Source of(Field at, String folder) {
    String[] parts = at.text().split("/", 2);
    try {
      FileNames.check(List.of(folder + "file"));
      return new Source(
          parts[0],
          parts.length == 1 || parts[1].isEmpty() ? Glob.ALL : Glob.of(parts[1]),
          folder,
          at);
    } catch (IllegalArgumentException e) {
      throw at.refusal(
          "'%s' is not like STEP or STEP/*.txt: %s".formatted(at.text(), e.getMessage()));
    }
  }

  /** The items that {@code each} makes of a task's files. */
  List<Steps.Item> items(Batch batch) {
    Map<String, List<Entry>> items = new TreeMap<>();
    for (Entry file : batch.files()) {
      String name = batch.nameOf(file);
      glob.match(name, batch.item())
          .ifPresent(
              match ->
                  items
                      .computeIfAbsent(
                          match.substring(glob.base().length()), _ -> new ArrayList<>())
                      .add(
                          file.named(
                              name.substring(
                                  glob.ofFolders()
                                      ? match.length() + 1
                                      : name.lastIndexOf('/') + 1))));
    }
    return items.entrySet().stream().map(is -> new Steps.Item(is.getKey(), is.getValue())).toList();
  }

  /**
   * The files of all these sources, sorted by name; refuses one name from two steps, even for equal
   * content.
   */
  static List<Entry> gather(List<Source> sources, Function<String, List<Batch>> outputs) {
    Map<String, Entry> files = new TreeMap<>();
    Map<String, Source> origins = new HashMap<>();
    for (Source source : sources) {
      List<Entry> own = source.files(outputs.apply(source.step()));
      for (Entry file : own) {
        files.put(file.name(), file);
        Source other = origins.putIfAbsent(file.name(), source);
        if (other != null
            && !(other.step.equals(source.step) && other.folder.equals(source.folder))) {
          throw source.clash(file.name());
        }
      }
      try {
        FileLists.check(files.keySet());
      } catch (IllegalArgumentException e) {
        throw source.at().refusal(String.valueOf(e.getMessage()));
      }
    }
    return List.copyOf(files.values());
  }

  private List<Entry> files(List<Batch> batches) {
    List<Entry> files = new ArrayList<>();
    for (Batch batch : batches) {
      for (Entry file : batch.files()) {
        String name = batch.nameOf(file);
        glob.match(name, batch.item()).ifPresent(_ -> files.add(file.named(folder + name)));
      }
    }
    requireMatch(files.size(), batches);
    return files;
  }

  /** Refuses a glob that has matched nothing, and a run without the inputs that it reads. */
  void requireMatch(int matches, List<Batch> batches) {
    if (matches > 0 || (glob.text().isEmpty() && !step.equals(INPUT))) {
      return;
    }
    List<String> names =
        batches.stream()
            .flatMap(batch -> batch.files().stream().map(batch::nameOf))
            .sorted()
            .toList();
    String none =
        step.equals(INPUT)
            ? "the run has no input files; give them with --file"
            : "step %s has written no files; its program must put them into $MYCELIUM_OUTPUTS"
                .formatted(step);
    throw at.refusal(
        names.isEmpty()
            ? none
            : "'%s' matches none of the files of %s, which are %s; change the glob"
                .formatted(glob.text(), step, Names.some(names, MAX_SHOWN)));
  }

  /** The error for a file of this source whose name is taken. */
  TaskFailedException clash(String name) {
    String source = step + (glob.text().isEmpty() ? "" : "/" + glob.text());
    // Without the field 'outputs', a last step is a source by itself.
    String list = at.path().matches("steps\\.[^.]+\\.files.*") ? "files" : "outputs";
    return at.refusal(
        "two files would be named '%s'; put those of %s into a folder, as in '%s: [..., %s: %s]'"
            .formatted(name, step, list, step, source));
  }
}
