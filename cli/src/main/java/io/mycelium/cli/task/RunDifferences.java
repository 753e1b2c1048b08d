package io.mycelium.cli.task;

import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.client.Task;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Compares how two tasks have ended. */
final class RunDifferences {
  private RunDifferences() {}

  /** One line for each difference in the state, the result and the output files. */
  static List<String> between(Task first, Task second, Function<Task, List<NamedFile>> outputs) {
    List<String> lines = new ArrayList<>();
    if (!first.state().equals(second.state())) {
      lines.add("state: %s, now %s".formatted(first.state(), second.state()));
    } else if (first.hasSucceeded() && !Arrays.equals(first.result(), second.result())) {
      lines.add("result: differs");
    }
    Map<String, String> before = digests(outputs.apply(first));
    Map<String, String> after = digests(outputs.apply(second));
    SortedSet<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    for (String name : names) {
      String was = before.getOrDefault(name, "absent");
      String is = after.getOrDefault(name, "absent");
      if (!was.equals(is)) {
        lines.add("output '%s': %s, now %s".formatted(name, was, is));
      }
    }
    return lines;
  }

  private static Map<String, String> digests(List<NamedFile> files) {
    return files.stream().collect(Collectors.toMap(NamedFile::name, NamedFile::digest));
  }
}
