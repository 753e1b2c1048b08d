package io.mycelium.pipelines;

import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.TaskContext;
import io.mycelium.pipelines.Source.Batch;
import io.mycelium.pipelines.Warnings.Warning;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the items and files of one step, or of the inputs, that a source seems to ask for and does
 * not get. Sources that don't overlap divide the data on purpose, so none of them misses the share
 * of another. Pure.
 */
final class Omissions {
  /** So many matched files stand for those that an item lacks. */
  private static final int MAX_EXAMPLES = 3;

  private final List<File> files = new ArrayList<>();

  /** The positions in {@link #files} that each source takes. */
  private final Map<Source, BitSet> taken = new LinkedHashMap<>();

  private final List<String> emptyFolders;
  private final List<Warning> warnings = new ArrayList<>();

  private record File(Batch batch, Entry entry) {
    String name() {
      return batch.nameOf(entry);
    }

    String item() {
      return batch.item();
    }
  }

  private Omissions(List<Source> sources, List<Batch> batches, List<String> emptyFolders) {
    this.emptyFolders = emptyFolders;
    batches.forEach(batch -> batch.all().forEach(entry -> files.add(new File(batch, entry))));
    for (Source source : sources) {
      BitSet positions = new BitSet();
      for (int i = 0; i < files.size(); i++) {
        positions.set(i, source.match(files.get(i).batch(), files.get(i).entry()).isPresent());
      }
      taken.put(source, positions);
    }
  }

  /**
   * The warnings for the sources that read the complete outputs of a step, as far as the run {@code
   * uses} them.
   */
  static List<Warning> ofStep(List<Source> sources, Predicate<Source> uses, List<Batch> outputs) {
    Omissions omissions = new Omissions(sources, outputs, List.of());
    sources.stream().filter(uses).forEach(omissions::check);
    return omissions.warnings;
  }

  /**
   * The same for the inputs of a run; {@code isRead} knows those that are read without a source.
   */
  static List<Warning> ofInputs(
      List<Source> sources,
      Predicate<Source> uses,
      List<Batch> inputs,
      List<String> emptyFolders,
      Predicate<String> isRead) {
    Omissions omissions = new Omissions(sources, inputs, emptyFolders);
    sources.stream().filter(uses).forEach(omissions::check);
    if (sources.stream().noneMatch(Source::partial)) {
      omissions.checkUnread(isRead);
    }
    return omissions.warnings;
  }

  private void check(Source source) {
    if (source.partial()) {
      return;
    }
    if (positionsOf(source).isEmpty()) {
      // Unless the source is optional, Source decides whether that is an error.
      checkFiles(source, _ -> source.optional());
      return;
    }
    checkAlternatives(source);
    checkPartners(source);

    if (files.getFirst().item().isEmpty()) {
      source.glob().folders().ifPresent(folders -> checkFolders(source, folders));
      checkFiles(source, _ -> true);
    } else {
      Set<String> read = takenBy(source).map(File::item).collect(Collectors.toSet());
      if (!source.optional()) {
        checkItems(source);
      }
      checkStdout(source, read);
      checkSilentItems(source);
      if (source.glob().lastPart().contains("*")) {
        checkFiles(source, file -> read.contains(file.item()));
      }
    }
  }

  private void checkAlternatives(Source source) {
    warn(
        source,
        "finds nothing for these names",
        source.glob().alternatives().stream()
            .filter(one -> takenBy(source).allMatch(file -> one.match(file.name(), "").isEmpty()))
            .map(Glob::text)
            .toList(),
        "correct the glob");
  }

  /** Listed endings belong together if some name occurs with two of them, as paired reads do. */
  private void checkPartners(Source source) {
    List<String> endings = source.glob().endings();
    Set<String> names = takenBy(source).map(File::name).collect(Collectors.toSet());
    Set<String> stems = new TreeSet<>();
    for (String name : names) {
      endings.stream()
          .filter(name::endsWith)
          .findFirst()
          .ifPresent(ending -> stems.add(name.substring(0, name.length() - ending.length())));
    }
    if (stems.size() < names.size()) {
      warn(
          source,
          "lacks these files, whose partners it has",
          stems.stream()
              .flatMap(stem -> endings.stream().map(stem::concat))
              .filter(name -> !names.contains(name))
              .toList(),
          "add them");
    }
  }

  /** A task without files passes on its standard output, which must not pass for those files. */
  private void checkSilentItems(Source source) {
    if (!takenBy(source).allMatch(Omissions::isStdout)) {
      Set<String> silent =
          takenBy(source).map(File::item).collect(Collectors.toCollection(TreeSet::new));
      takenBy(source)
          .filter(file -> !isStdout(file) || (source.namesStdout() && file.entry().sizeBytes() > 0))
          .forEach(file -> silent.remove(file.item()));
      warn(
          source,
          "gets only 'stdout' of these items, while others have written files",
          silent,
          "let step %s write their files, name the wanted files in a glob"
              .formatted(source.step()));
    }
  }

  private void checkItems(Source source) {
    NearMisses near = new NearMisses(source.glob());
    List<String> examples =
        takenBy(source).map(file -> file.entry().name()).distinct().limit(MAX_EXAMPLES).toList();
    Set<String> missed = missedGroups(source, file -> Optional.of(file.item()), Stream.empty());
    Set<String> byName =
        files.stream()
            .filter(file -> missed.contains(file.item()))
            .filter(file -> near.hasItem(file.item(), List.of(file.entry().name())))
            .filter(file -> source.sees(file.batch(), file.entry()))
            .map(File::item)
            .collect(Collectors.toSet());
    warn(
        source,
        "leaves out these items, because '*' matches no slash and no leading dot",
        byName,
        "use '**' for any depth and '.*' for hidden names");
    warn(
        source,
        "leaves out these items, which have written no such file",
        missed.stream()
            .filter(item -> !byName.contains(item) && near.hasItem(item, examples))
            .toList(),
        "let step %s write it".formatted(source.step()));
  }

  private void checkFolders(Source source, Glob folders) {
    warn(
        source,
        "leaves out these folders, which have no matching file",
        missedGroups(
            source,
            file -> folders.match(file.name(), ""),
            emptyFolders.stream().flatMap(name -> folders.match(name + "/", "").stream())),
        "add their files");
  }

  /** The items or folders, also {@code empty} ones, of which a source gets no file. */
  private Set<String> missedGroups(
      Source source, Function<File, Optional<String>> groupOf, Stream<String> empty) {
    Function<Stream<File>, Set<String>> groups =
        some ->
            some.map(groupOf)
                .flatMap(Optional::stream)
                .collect(Collectors.toCollection(TreeSet::new));
    Set<String> own = groups.apply(takenBy(source));
    Set<String> missed = groups.apply(files.stream());
    empty.forEach(missed::add);
    missed.removeAll(own);
    if (!missed.isEmpty()) {
      taken.keySet().stream()
          .map(other -> groups.apply(takenBy(other)))
          .filter(theirs -> Collections.disjoint(own, theirs))
          .forEach(missed::removeAll);
    }
    return missed;
  }

  private void checkFiles(Source source, Predicate<File> counts) {
    BitSet own = positionsOf(source);
    BitSet missed = new BitSet();
    missed.set(0, files.size());
    missed.andNot(own);
    taken.values().stream().filter(theirs -> !theirs.intersects(own)).forEach(missed::andNot);
    warn(
        source,
        "leaves out these files, which are hidden, lie deeper or have an upper-case extension",
        missed.stream()
            .mapToObj(files::get)
            .filter(file -> counts.test(file) && source.sees(file.batch(), file.entry()))
            .map(File::name)
            .filter(new NearMisses(source.glob())::hasFile)
            .toList(),
        "rename them, use '**' for any depth");
  }

  /** A large standard output is a file like any other, while a small one must be named. */
  private void checkStdout(Source source, Set<String> read) {
    if (takenBy(source)
        .noneMatch(
            file -> isStdout(file) && file.entry().sizeBytes() > TaskContext.MAX_RESULT_BYTES)) {
      return;
    }
    Set<String> without = new TreeSet<>(read);
    taken.keySet().stream()
        .filter(other -> other.at().path().equals(source.at().path()))
        .flatMap(this::takenBy)
        .filter(Omissions::isStdout)
        .forEach(file -> without.remove(file.item()));
    warn(
        source,
        "has 'stdout' of the items that printed over 64 KiB, but not of these",
        without,
        "add the source '%s/**/stdout'".formatted(source.step()));
  }

  private static boolean isStdout(File file) {
    return file.entry().name().equals(Source.STDOUT);
  }

  private void checkUnread(Predicate<String> isRead) {
    Function<File, String> given = file -> file.name().split("/", 2)[0];
    Set<String> unread = files.stream().map(given).collect(Collectors.toCollection(TreeSet::new));
    taken.keySet().stream().flatMap(this::takenBy).map(given).forEach(unread::remove);
    files.stream().filter(file -> isRead.test(file.name())).map(given).forEach(unread::remove);
    if (!unread.isEmpty()) {
      warnings.add(
          new Warning(
              "no source reads these inputs",
              List.copyOf(unread),
              "add them to the 'files' of a step, or don't give them to the run"));
    }
  }

  private BitSet positionsOf(Source source) {
    return Objects.requireNonNull(taken.get(source));
  }

  private Stream<File> takenBy(Source source) {
    return positionsOf(source).stream().mapToObj(files::get);
  }

  private void warn(Source source, String problem, Collection<String> names, String remedy) {
    if (!names.isEmpty()) {
      warnings.add(
          new Warning(
              "line %d: '%s' %s".formatted(source.at().line(), source.text(), problem),
              names.stream().sorted().toList(),
              "%s, or write the source as '%s'%s if that is intended"
                  .formatted(
                      remedy,
                      Source.SOME + source.written(),
                      source.isDefaultOutput() ? " in 'outputs'" : "")));
    }
  }
}
