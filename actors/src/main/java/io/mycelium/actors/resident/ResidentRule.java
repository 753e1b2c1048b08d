package io.mycelium.actors.resident;

import io.mycelium.actors.task.NetworkTask;
import io.mycelium.actors.task.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import java.util.List;

/**
 * What a resident runs, and where.
 *
 * @param work the template of its tasks; it names neither a node nor a zone
 */
public record ResidentRule(
    ComponentId component, VersionRange range, Work work, Selector selector) {

  /** Refuses a template that chooses nodes beside the selector. */
  public ResidentRule {
    if (work.requirements().node() != null || work.requirements().zone() != null) {
      throw new IllegalArgumentException(
          "a resident takes no option 'node' or 'zone'; use the selector node=NODE or zone=ZONE");
    }
  }

  /** The body of the task on one node. The exact version keeps the instance from updating it. */
  NetworkTask task(NodeId node, Version version) {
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
            work.timeLimit()));
  }
}
