package io.mycelium.pipelines;

import io.mycelium.api.TaskFailedException;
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
   * Refuses a name that the sources of two steps name or declare.
   *
   * @return a warning for each source that runs the same operation as an earlier one, since only
   *     their run can show whether the names that it does not declare differ
   * @throws TaskFailedException as the run would
   */
  static Set<String> check(List<Source> sources, Upstream upstream) {
    Map<Gift, String> givers = new HashMap<>();
    Set<String> warnings = new LinkedHashSet<>();
    for (Source source : sources) {
      if (source.partial() || source.optional()) {
        continue;
      }
      for (Gift name : namesOf(source, upstream)) {
        if (clashes(givers.computeIfAbsent(name, _ -> source.step()), source, upstream)) {
          throw source.clash(name.folder() + (name.items().isEmpty() ? "" : "ITEM/") + name.what());
        }
      }
      if (!source.step().equals(Source.INPUT) && !isName(source.glob().text())) {
        Gift work = workOf(source, upstream.step(source.step()));
        String other = givers.computeIfAbsent(work, _ -> source.step());
        if (clashes(other, source, upstream)) {
          warnings.add(
              source
                  .at()
                  .located(
                      "%s and %s both give %s, and two files of one name fail the run; %s"
                          .formatted(
                              other,
                              source.step(),
                              work.what(),
                              source.folderAdvice(source.written()))));
        }
      }
    }
    return warnings;
  }

  /** The files of two steps that have both run are compared themselves. */
  private static boolean clashes(String other, Source source, Upstream upstream) {
    return !other.equals(source.step())
        && !(upstream.isWhole(other) && upstream.isWhole(source.step()));
  }

  private static List<Gift> namesOf(Source source, Upstream upstream) {
    String glob = source.glob().text();
    if (isName(glob)) {
      return List.of(new Gift(source.folder(), List.of(), glob));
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
