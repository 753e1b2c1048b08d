package io.mycelium.actors.agent;

import io.mycelium.actors.instance.AgentReport;
import io.mycelium.api.ComponentId;
import java.util.Optional;

/** Tells which component, if any, terminated this node's previous JVM. */
@FunctionalInterface
public interface LastEnd {
  /** No component terminated the JVM. */
  LastEnd NONE = component -> Optional.empty();

  /** The report if this component terminated the JVM; returned only once. Blocks. */
  Optional<AgentReport.EndedNode> take(ComponentId component);
}
