package io.mycelium.actors.resident;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The component and work that a resident runs, and its nodes.
 *
 * @param work the template of its tasks; it names neither a node nor a zone
 * @param batch how many tasks an update replaces at once; null for one
 */
public record ResidentRule(
    ComponentId component,
    VersionRange range,
    Work work,
    Selector selector,
    @Added @Nullable Integer batch) {
  /** The largest batch. */
  public static final int MAX_BATCH = 1_000;

  /** Refuses a template that chooses nodes beside the selector. */
  public ResidentRule {
    if (work.requirements().node() != null || work.requirements().zone() != null) {
      throw new IllegalArgumentException(
          "a resident or service takes no option 'node' or 'zone'; use the selector node=NODE or zone=ZONE");
    }
    if (batch != null && (batch < 1 || batch > MAX_BATCH)) {
      throw new IllegalArgumentException("batch is %d; give 1 to %d".formatted(batch, MAX_BATCH));
    }
    batch = batch != null && batch == 1 ? null : batch;
  }

  /** A rule that updates one node at a time. */
  public ResidentRule(ComponentId component, VersionRange range, Work work, Selector selector) {
    this(component, range, work, selector, null);
  }

  /** How many tasks an update replaces at once. */
  public int batchSize() {
    return batch == null ? 1 : batch;
  }

  /** Whether the other rule runs the same component and work. */
  public boolean hasTasksOf(ResidentRule other) {
    return component.equals(other.component) && work.equals(other.work);
  }

  /** The body of the task on one node. The exact version keeps the instance from updating it. */
  NetworkTask task(NodeId node, Version version) {
    return task(node, version, Scheduling.NONE);
  }

  /** The body of the task on one node, with scheduling options. */
  public NetworkTask task(NodeId node, Version version, Scheduling options) {
    Work.Requirements wanted = work.requirements();
    return new NetworkTask.RunComponent(
        component,
        VersionRange.exactly(version),
        new Work(
                work.operation(),
                work.input(),
                new Work.Requirements(
                    wanted.memoryBytes(), null, node, List.of(), wanted.capabilities()),
                work.onCutOff(),
                work.timeLimit())
            .with(options));
  }
}
