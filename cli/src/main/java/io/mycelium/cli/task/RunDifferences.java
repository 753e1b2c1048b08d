package io.mycelium.cli.task;

import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.Task;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Compares how two tasks have ended. */
final class RunDifferences {
  private RunDifferences() {}

  /** One line for each difference in the state, the result and the output files. */
  static List<String> between(Task first, Task second, ApiClient client) {
    List<String> lines = new ArrayList<>();
    if (!first.state().equals(second.state())) {
      lines.add("state: %s, now %s".formatted(first.state(), second.state()));
    } else if (first.hasSucceeded() && !Arrays.equals(first.result(), second.result())) {
      lines.add("result: differs");
    }
    // Equal lists need not be read, and those of an old task may have expired.
    if (first.outputs().equals(second.outputs())) {
      return lines;
    }
    Map<String, String> before = digests(first, client);
    Map<String, String> after = digests(second, client);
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

  private static Map<String, String> digests(Task task, ApiClient client) {
    return new FileTransfers(client)
        .of(task.id()).expand(task.outputs()).stream()
            .collect(Collectors.toMap(NamedFile::name, NamedFile::digest));
  }
}
