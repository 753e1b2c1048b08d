package io.mycelium.node.api;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Views that are cheap enough to be polled. Calls block, and may throw {@code AuditException}. */
public interface FleetViews {
  /** The number of listed tasks in each state. */
  Map<String, Long> taskCounts();

  /** The last attempts of a task, oldest first; none for an unknown task. */
  List<Resource> attempts(TaskId task);

  /**
   * The nodes, the instances and a page of the tasks at a time, as a JSON object. While the index
   * behind it is being built, the object has only {@code indexed-events}.
   */
  Map<String, Object> at(Instant time, ListQuery tasks);

  /** The volumes of {@code storage-management}, given the ids of the nodes that are up. */
  List<Resource> volumes(List<String> up);

  /** The time and result of the last verification of the event log on this machine. */
  Object verification();
}
