package io.mycelium.node.api;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads the fleet as this node sees it. Calls block; they are made on virtual threads. */
public interface FleetQueries {
  /** All resources of one kind, ordered by name. */
  List<Resource> list(ResourceKind kind);

  /** A page of the resources that pass the query's filters. */
  default ListPage page(ResourceKind kind, ListQuery query) {
    return ListFilter.page(kind, list(kind), query);
  }

  /** One resource with all its facts, including the reason for its state. */
  Optional<Resource> describe(ResourceKind kind, String name);

  /**
   * Returns when the task has ended or does not exist, or at the latest after the limit.
   *
   * @return the task as {@link #describe} shows it, if the wait has yielded that
   */
  Optional<Resource> awaitEnd(TaskId task, Duration limit);

  /** The input of a task; empty if the task is unknown, erased or archived. */
  Optional<byte[]> input(TaskId task);

  /**
   * Some signed statements of the release log, in its order; none when there are no more.
   *
   * @param after the index of the last one that is known already; 0 for none
   */
  Report statements(long after, List<String> about);

  /** A page of the outlines of the statements after an index. */
  Report outlines(long after);

  /**
   * The index up to which this node uses the release log, what it waits for, and the head that each
   * witness has signed. Also asks the external witnesses.
   */
  Report witnesses();

  /** The last rollout of a component; empty if there was none. */
  Optional<Resource> rollout(ComponentId component);

  /** Whether this node can take requests. */
  Readiness readiness();

  /** This node's current metrics. */
  MetricSnapshots metrics();
}
