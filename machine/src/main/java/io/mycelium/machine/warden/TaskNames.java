package io.mycelium.machine.warden;

import java.util.Collection;
import java.util.List;

/** A number of tasks, with as many of their ids as fit one line to or from the warden. */
public record TaskNames(int count, List<String> first) {
  private static final int MAX_NAMES = 200;

  /** Sorts and limits the ids. */
  public TaskNames {
    first = first.stream().sorted().limit(MAX_NAMES).toList();
  }

  /** All these tasks. */
  public static TaskNames of(List<String> ids) {
    return new TaskNames(ids.size(), ids);
  }

  static TaskNames in(Collection<ControlLine.Prepared> reports) {
    return new TaskNames(
        reports.stream().mapToInt(report -> report.tasks().count()).sum(),
        reports.stream().flatMap(report -> report.tasks().first().stream()).toList());
  }

  /** The ids for a message. */
  public String text() {
    return String.join(", ", first)
        + (count > first.size() ? " and %d more".formatted(count - first.size()) : "");
  }
}
