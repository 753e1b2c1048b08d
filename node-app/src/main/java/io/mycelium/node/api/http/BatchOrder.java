package io.mycelium.node.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.routes.TasksApi.TaskBody;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Orders the tasks of a batch so that each follows those that its option {@code after} names. */
final class BatchOrder {
  private final List<TaskBody> tasks;
  private final Map<String, Integer> indexes = new HashMap<>();
  private final Map<Integer, Integer> depths = new TreeMap<>();
  private final Set<Integer> path = new LinkedHashSet<>();

  /** Refuses a cycle. */
  BatchOrder(List<TaskBody> tasks) {
    this.tasks = tasks;
    IntStream.range(0, tasks.size())
        .forEach(index -> indexes.putIfAbsent(tasks.get(index).id(), index));
    IntStream.range(0, tasks.size()).forEach(this::visit);
  }

  /** The indexes of all tasks, in the order of their submission. */
  List<Integer> indexes() {
    return depths.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The indexes of a task's predecessors in the batch. */
  List<Integer> predecessors(int index) {
    JsonNode after = tasks.get(index).options().get("after");
    return after == null
        ? List.of()
        : Stream.of(TaskBody.option(after).split(",", -1))
            .flatMap(id -> Stream.ofNullable(indexes.get(id.strip())))
            .toList();
  }

  /** The length of the longest chain of predecessors before a task. */
  private int visit(int index) {
    Integer known = depths.get(index);
    if (known != null) {
      return known;
    }
    if (!path.add(index)) {
      String cycle =
          Stream.concat(path.stream().dropWhile(each -> each != index), Stream.of(index))
              .map(each -> tasks.get(each).id())
              .collect(Collectors.joining(" after "));
      throw new ApiException(
          ApiError.INVALID, "option after forms a cycle: %s; remove one of these".formatted(cycle));
    }
    int depth = 0;
    for (int predecessor : predecessors(index)) {
      depth = Math.max(depth, visit(predecessor) + 1);
    }
    path.remove(index);
    depths.put(index, depth);
    return depth;
  }
}
