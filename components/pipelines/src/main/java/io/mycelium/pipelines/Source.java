package io.mycelium.pipelines;

import io.mycelium.api.FileLists;
import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.FileNames;
import io.mycelium.api.Steps;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskFailedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Some outputs of a step, or some inputs of the run.
 *
 * @param folder comes before the name of each file; empty, or with its slash
 * @param partial whether it is meant to leave out items or files
 * @param optional whether a task may run without its files
 * @param makesItems whether each of its matches is an item
 */
record Source(
    String step,
    Glob glob,
    String folder,
    Field at,
    boolean partial,
    boolean optional,
    boolean makesItems) {
  /** Stands for the files of the run. */
  static final String INPUT = "input";

  /** Begins a partial source. */
  static final String SOME = "some ";

  /** The name of a task's standard output as a file. */
  static final String STDOUT = "stdout";

  private static final String OPTIONAL = "optional ";
  private static final Pattern NAMES_STDOUT = Pattern.compile("(.*[{,*])?stdout([,}*].*)?");
  private static final Pattern WORDS =
      Pattern.compile("((?:some |optional )*)(.*)", Pattern.DOTALL);
  private static final int MAX_SHOWN = 3;

  Source(String step, Glob glob, String folder, Field at) {
    this(step, glob, folder, at, false, false, false);
  }

  /**
   * The files of one task, under their own names.
   *
   * @param item empty outside of a fan-out
   * @param printed the standard output, if a source names it and it is not among the files
   */
  record Batch(String item, List<Entry> files, @Nullable Entry printed) {
    Batch(String item, List<Entry> files) {
      this(item, files, null);
    }

    List<Entry> all() {
      return printed == null ? files : Stream.concat(files.stream(), Stream.of(printed)).toList();
    }

    /** Whether a file is the standard output that the node has added without being asked. */
    boolean isImplied(Entry file) {
      return file.name().equals(STDOUT)
          && (files.size() == 1 || file.sizeBytes() > TaskContext.MAX_RESULT_BYTES);
    }

    boolean hasWritten() {
      return !files.stream().allMatch(this::isImplied);
    }

    /** Whether the task has neither written nor printed anything. */
    boolean isSilent() {
      return files.stream().allMatch(file -> isImplied(file) && file.sizeBytes() == 0);
    }

    /** For a silent task: the same, but only a source that names {@code stdout} gets a file. */
    Batch withoutFiles() {
      return files.isEmpty() ? this : new Batch(item, List.of(), files.getFirst());
    }

    String nameOf(Entry file) {
      return item.isEmpty() ? file.name() : item + "/" + file.name();
    }
  }

  /**
   * Reads {@code STEP} or {@code STEP/GLOB}, which may follow {@code some} and {@code optional}.
   */
  static Source of(Field at, String folder) {
    String words = WORDS.matcher(at.text()).replaceFirst("$1");
    String[] parts = at.text().substring(words.length()).split("/", 2);
    try {
      FileNames.check(List.of(folder + "file"));
      return new Source(
          parts[0],
          parts.length == 1 || parts[1].isEmpty() ? Glob.ALL : Glob.of(parts[1]),
          folder,
          at,
          words.contains(SOME),
          words.contains(OPTIONAL),
          false);
    } catch (IllegalArgumentException e) {
      throw at.refusal(
          "'%s' is not like STEP or STEP/*.txt: %s".formatted(at.text(), e.getMessage()));
    }
  }

  /** The step with the glob. */
  String text() {
    return step + (glob.text().isEmpty() ? "" : "/" + glob.text());
  }

  /** The source as its author has written it. Advice that dropped a word would change the items. */
  String written() {
    return (partial ? SOME : "") + (optional ? OPTIONAL : "") + text();
  }

  /** The same as an entry of {@code each}. */
  Source forItems() {
    return new Source(step, glob, folder, at, partial, optional, true);
  }

  /** Whether it stands for a last step, in a file without {@code outputs}. */
  boolean isDefaultOutput() {
    return at.isMapping();
  }

  boolean namesStdout() {
    return NAMES_STDOUT.matcher(glob.lastPart()).matches();
  }

  /**
   * Whether a file of a batch exists for this source. Unless it names the standard output, that is
   * no item by itself, and an empty one passes no filter.
   */
  boolean sees(Batch batch, Entry file) {
    boolean isHidden =
        file.equals(batch.printed())
            || (!step.equals(INPUT)
                && batch.isImplied(file)
                && ((makesItems && !glob.ofFolders()) || (partial && file.sizeBytes() == 0)));
    return !isHidden || namesStdout();
  }

  /** The name of the file, or of its folder, by which this source takes it. */
  Optional<String> match(Batch batch, Entry file) {
    return sees(batch, file) ? glob.match(batch.nameOf(file), batch.item()) : Optional.empty();
  }

  /** The items that {@code each} makes of a task's files. */
  List<Steps.Item> items(Batch batch) {
    Map<String, List<Entry>> items = new TreeMap<>();
    for (Entry file : batch.all()) {
      String name = batch.nameOf(file);
      match(batch, file)
          .ifPresent(
              match ->
                  items
                      .computeIfAbsent(
                          match.substring(glob.base().length()), _ -> new ArrayList<>())
                      .add(
                          file.named(
                              folder
                                  + name.substring(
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
      for (Entry file : batch.all()) {
        match(batch, file).ifPresent(_ -> files.add(file.named(folder + batch.nameOf(file))));
      }
    }
    if (files.isEmpty()) {
      requireMayBeEmpty(batches, OPTIONAL);
    }
    return files;
  }

  /** Whether one of the files that it gathers gets this name. */
  boolean gives(String name, List<Batch> batches) {
    return files(batches).stream().anyMatch(file -> file.name().equals(name));
  }

  /**
   * Whether its step has written no file. What the only task of a step prints may be a log, while
   * what items print is more likely their result.
   */
  private boolean hasNothingToMatch(List<Batch> batches) {
    return !step.equals(INPUT)
        && batches.stream()
            .allMatch(
                batch ->
                    !namesStdout()
                        && (batch.item().isEmpty() ? !batch.hasWritten() : batch.isSilent()));
  }

  private boolean missesPrinted(List<Batch> batches) {
    return batches.stream()
        .filter(batch -> !batch.item().isEmpty() && !batch.hasWritten() && !batch.isSilent())
        .anyMatch(batch -> glob.match(batch.item() + "/" + STDOUT, batch.item()).isPresent());
  }

  /**
   * Refuses that it has matched nothing, unless it may or there was nothing to match.
   *
   * @param word the one to advise: {@link #SOME} keeps a filter, which {@code optional} turns off
   */
  void requireMayBeEmpty(List<Batch> batches, String word) {
    if (partial || optional || hasNothingToMatch(batches)) {
      return;
    }
    List<String> names =
        batches.stream()
            .flatMap(batch -> batch.all().stream().map(batch::nameOf))
            .sorted()
            .toList();
    String problem =
        names.isEmpty()
            ? "the run has no input files; give them with --file"
            : missesPrinted(batches)
                ? "what the items of %s have printed makes no items by itself; name it, as in '%1$s/**/stdout'"
                    .formatted(step)
                : "'%s' matches none of the files of %s, which are %s; change the glob"
                    .formatted(glob.text(), step, Names.some(names, MAX_SHOWN));
    throw at.refusal("%s, or write '%s' if it may match nothing".formatted(problem, word + text()));
  }

  /** For a task that has other files: refuses a glob of a step that has run and written nothing. */
  void requireWritten(List<Batch> batches) {
    if (!partial
        && !optional
        && !glob.text().isEmpty()
        && !batches.isEmpty()
        && hasNothingToMatch(batches)
        && files(batches).isEmpty()) {
      throw at.refusal(
          "step %s has written no files; its program must put them into $MYCELIUM_OUTPUTS, or write '%s' to run without them"
              .formatted(step, OPTIONAL + text()));
    }
  }

  /** The error for a file of this source whose name is taken. */
  TaskFailedException clash(String name) {
    return clash(name, written());
  }

  /** The same for a source that is part of a longer entry of its list. */
  TaskFailedException clash(String name, String entry) {
    return at.refusal("two files would be named '%s'; %s".formatted(name, folderAdvice(entry)));
  }

  /** How to keep its files apart from others. */
  String folderAdvice(String entry) {
    // Without the field 'outputs', a last step is a source by itself.
    String list =
        at.path().matches("steps\\.[^.]+\\.(files|each).*")
            ? at.path().split("\\.", -1)[2]
            : "outputs";
    return "put those of %s into a folder, as in '%s: [..., %s: %s]'"
        .formatted(step, list, folder.isEmpty() ? step : "other", entry);
  }
}
