package io.mycelium.pipelines;

import io.mycelium.api.TaskFailedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the sources of a list that give files of one name, before their steps have run. */
final class EarlyClashes {
  private EarlyClashes() {}

  /**
   * Something that a source gives.
   *
   * @param items the sources of its step's items, which name the folders of its files
   */
  private record Gift(String folder, List<String> items, String what) {}

  /**
   * Refuses a name for which the run is certain to fail.
   *
   * @param isGathered whether the run reads the list even if a step has no items
   * @return a warning for each other source that names or declares the same as an earlier one, or
   *     runs the same operation
   * @throws TaskFailedException as the run would
   */
  static Set<String> check(List<Source> sources, boolean isGathered, Upstream upstream) {
    Map<Gift, Source> givers = new HashMap<>();
    Set<String> warnings = new LinkedHashSet<>();
    for (Source source : sources.stream().filter(EarlyClashes::isRequired).toList()) {
      List<String> likely = new ArrayList<>();
      for (Gift name : namesOf(source, upstream)) {
        Source other = givers.computeIfAbsent(name, _ -> source);
        if (clashes(other, source, upstream)) {
          if (isGathered && isCertain(List.of(other, source), upstream)) {
            throw source.clash(name.folder() + name.what());
          }
          likely.add(warning(other, source, "'%s'".formatted(name.what())));
        }
      }
      if (!source.step().equals(Source.INPUT) && !namesFile(source)) {
        Gift work = workOf(source, upstream.step(source.step()));
        Source other = givers.computeIfAbsent(work, _ -> source);
        if (clashes(other, source, upstream)) {
          likely.add(warning(other, source, work.what()));
        }
      }
      likely.stream().limit(1).forEach(warnings::add);
    }
    return warnings;
  }

  private static String warning(Source other, Source source, String what) {
    return source
        .at()
        .located(
            "%s and %s both give %s, and two files of one name fail the run; %s"
                .formatted(
                    other.step(), source.step(), what, source.folderAdvice(source.written())));
  }

  /** The files of two steps that have both run are compared themselves. */
  private static boolean clashes(Source other, Source source, Upstream upstream) {
    return !other.step().equals(source.step())
        && !(upstream.isWhole(other.step()) && upstream.isWhole(source.step()));
  }

  /**
   * A declared name may be a folder's. Two folders of one name are merged, and a glob may leave one
   * out, but a file can share its name with neither a file nor a folder.
   */
  private static boolean isCertain(List<Source> both, Upstream upstream) {
    return both.stream().anyMatch(EarlyClashes::namesFile)
        && both.stream().allMatch(source -> namesFile(source) || source.glob().text().isEmpty())
        && both.stream().allMatch(source -> mustMatch(source, upstream));
  }

  /** Whether a required source gives a file or fails the run, since its step has to write one. */
  private static boolean mustMatch(Source source, Upstream upstream) {
    if (source.step().equals(Source.INPUT)) {
      return true;
    }
    StepRun run = upstream.step(source.step());
    List<Source> files = run.step.files();
    return run.step.each().isEmpty()
        && !run.resolved.outputs().isEmpty()
        && files.stream()
            .filter(EarlyClashes::isRequired)
            .findFirst()
            .map(first -> mustMatch(first, upstream))
            .orElseGet(() -> files.stream().allMatch(Source::optional));
  }

  private static boolean isRequired(Source source) {
    return !source.partial() && !source.optional();
  }

  private static boolean namesFile(Source source) {
    return isName(source.glob().text());
  }

  private static List<Gift> namesOf(Source source, Upstream upstream) {
    if (namesFile(source)) {
      return List.of(new Gift(source.folder(), List.of(), source.glob().text()));
    }
    if (source.step().equals(Source.INPUT)) {
      return List.of();
    }
    StepRun run = upstream.step(source.step());
    List<String> items = itemsOf(run);
    String item = items.isEmpty() ? "" : "item";
    return run.resolved.outputs().stream()
        .filter(EarlyClashes::isName)
        .filter(
            name ->
                source.glob().match(item.isEmpty() ? name : item + "/" + name, item).isPresent())
        .map(name -> new Gift(source.folder(), items, name))
        .toList();
  }

  private static Gift workOf(Source source, StepRun run) {
    String glob = source.glob().text();
    return new Gift(
        source.folder(),
        itemsOf(run),
        "the %s of %s/%s"
            .formatted(
                glob.isEmpty() ? "outputs" : "files " + glob,
                run.step.work().component(),
                run.step.work().operation()));
  }

  private static List<String> itemsOf(StepRun run) {
    return run.step.each().stream().map(each -> each.source().text()).toList();
  }

  private static boolean isName(String pattern) {
    return !pattern.isEmpty()
        && !pattern.endsWith("/")
        && pattern.chars().noneMatch(c -> "*?[{".indexOf(c) >= 0);
  }
}
