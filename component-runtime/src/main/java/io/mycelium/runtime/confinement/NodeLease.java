package io.mycelium.runtime.confinement;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import java.util.List;
import java.util.stream.Stream;

/**
 * How long the processes that one JVM of a node has started for components may run. Times are
 * readings of {@link System#nanoTime}, which all processes of a machine share.
 *
 * @param node the node's {@linkplain LeaseFiles#owner name in marks}
 * @param pid the node's JVM
 * @param untilNanos when the lease expires unless the JVM renews it
 * @param continuing the attempts that may outlive the lease and the JVM
 */
public record NodeLease(String node, long pid, long untilNanos, List<Continuing> continuing) {
  /** Copies the list. */
  public NodeLease {
    continuing = List.copyOf(continuing);
  }

  /** An attempt that continues when its node is cut off, with the slot in which it runs. */
  public record Continuing(
      TaskId task, long attempt, ComponentId component, long generation, long untilNanos) {}

  /** The beginning of the mark of a slot's process. */
  public static String slotMark(String node, long pid, ComponentId component, long generation) {
    return "%s:%d:slot-%s-%d:".formatted(node, pid, component, generation);
  }

  /** The beginning of the marks of a task's programs. */
  public static String taskMark(String node, long pid, TaskId task) {
    return "%s:%d:task-%s:".formatted(node, pid, task);
  }

  /** The beginning of the marks of the sandboxes that several tasks use in turn. */
  public static String sharedMark(String node, long pid) {
    return "%s:%d:shared:".formatted(node, pid);
  }

  /** Whether the JVM has failed to renew it in time. */
  public boolean hasExpired(long nowNanos) {
    return nowNanos - untilNanos >= 0;
  }

  /** The attempts that may still continue. */
  public List<Continuing> continuingAt(long nowNanos) {
    return continuing.stream().filter(each -> each.untilNanos() - nowNanos > 0).toList();
  }

  /** The marks of the processes that those attempts need. */
  public List<String> keptMarks(long nowNanos) {
    return continuingAt(nowNanos).stream()
        .flatMap(
            each ->
                Stream.of(
                    slotMark(node, pid, each.component(), each.generation()),
                    taskMark(node, pid, each.task())))
        .toList();
  }

  /** All processes that the JVM has started for components. */
  public ProcessTree processes() {
    return ProcessTree.of("%s:%d:".formatted(node, pid));
  }
}
