package io.mycelium.pipelines;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the sources of a list that will probably give files of one name, before their steps have
 * run. That is never certain, since a step may have nothing to do, and a name may be a folder's.
 */
final class LikelyClashes {
  private LikelyClashes() {}

  /**
   * Something that a source gives.
   *
   * @param items the sources of its step's items, which name the folders of its files
   */
  private record Gift(String folder, List<String> items, String what) {}

  /** A message for each source that gives the same as an earlier one of another step. */
  static Set<String> in(List<Source> sources, Upstream upstream) {
    Map<Gift, String> givers = new HashMap<>();
    Set<String> messages = new LinkedHashSet<>();
    for (Source source : sources) {
      for (Gift gift : giftsOf(source, upstream)) {
        String other = givers.computeIfAbsent(gift, _ -> source.step());
        if (!other.equals(source.step())
            && !(upstream.isWhole(other) && upstream.isWhole(source.step()))) {
          messages.add(
              source
                  .at()
                  .located(
                      "%s and %s both give %s, and two files of one name fail the run; %s"
                          .formatted(
                              other,
                              source.step(),
                              gift.what(),
                              source.folderAdvice(source.written()))));
          break;
        }
      }
    }
    return messages;
  }

  private static List<Gift> giftsOf(Source source, Upstream upstream) {
    String glob = source.glob().text();
    if (source.partial() || source.optional()) {
      return List.of();
    }
    if (!glob.isEmpty() && isName(glob)) {
      return List.of(new Gift(source.folder(), List.of(), "'%s'".formatted(glob)));
    }
    if (source.step().equals(Source.INPUT)) {
      return List.of();
    }
    StepRun run = upstream.step(source.step());
    List<String> items = run.step.each().stream().map(each -> each.source().text()).toList();
    Stream<String> declared =
        run.resolved.outputs().stream()
            .filter(name -> glob.isEmpty() && isName(name))
            .map("'%s'"::formatted);
    String operation =
        "the %s of %s/%s"
            .formatted(
                glob.isEmpty() ? "outputs" : "files " + glob,
                run.step.work().component(),
                run.step.work().operation());
    return Stream.concat(declared, Stream.of(operation))
        .map(what -> new Gift(source.folder(), items, what))
        .toList();
  }

  private static boolean isName(String pattern) {
    return !pattern.endsWith("/") && pattern.chars().noneMatch(c -> "*?[{".indexOf(c) >= 0);
  }
}
