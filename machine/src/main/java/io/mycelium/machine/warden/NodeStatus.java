package io.mycelium.machine.warden;

import io.mycelium.distribution.Backoff;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A node as its warden knows it; immutable.
 *
 * @param name its name on this machine, also of its directory
 * @param phase its lifecycle phase
 * @param process its process, or none
 * @param ready its report when it became ready; null before
 * @param problem why it could not run when it was tried last, or empty
 * @param failures how often it ended since it was last ready for a while
 * @param notBeforeNanos when it may be started again, on the monotonic clock
 */
record NodeStatus(
    String name,
    Phase phase,
    ProcessMark process,
    ControlLine.@Nullable Ready ready,
    String problem,
    int failures,
    long notBeforeNanos) {

  /** The lifecycle phase of a node. */
  enum Phase {
    /** The node is to be started. */
    WAITING,
    /** The node's process runs and has not reported yet. */
    STARTING,
    /** The node takes requests. */
    READY,
    /** The node's process was told to stop, and is started again after its exit. */
    STOPPING,
    /** The node stays down until it is released. */
    HELD
  }

  private static final Duration FIRST_DELAY = Duration.ofMillis(200);
  private static final Duration MAX_DELAY = Duration.ofSeconds(20);

  static NodeStatus waiting(String name) {
    return new NodeStatus(name, Phase.WAITING, ProcessMark.NONE, null, "", 0, Long.MIN_VALUE);
  }

  /**
   * The status as the previous warden left it.
   *
   * @param runs whether its process still runs
   */
  static NodeStatus resumed(WardenState.NodeState before, boolean runs) {
    NodeStatus fresh = waiting(before.name());
    // A node that was held for a problem starts, and finds out whether that is still there.
    NodeStatus kept =
        before.isHeld() && (runs || before.problem().isEmpty()) ? fresh.held() : fresh;
    return runs ? kept.adopted(before.process(), before.ready()) : kept;
  }

  NodeStatus started(ProcessMark by) {
    return new NodeStatus(name, Phase.STARTING, by, null, problem, failures, notBeforeNanos);
  }

  /** The status after adopting a process that another warden has started. */
  NodeStatus adopted(ProcessMark by, ControlLine.@Nullable Ready report) {
    Phase running = report == null ? Phase.STARTING : Phase.READY;
    return new NodeStatus(
        name, phase == Phase.HELD ? Phase.HELD : running, by, report, "", failures, notBeforeNanos);
  }

  NodeStatus ready(ControlLine.Ready report) {
    Phase next = phase == Phase.HELD || phase == Phase.STOPPING ? phase : Phase.READY;
    return new NodeStatus(name, next, process, report, "", failures, notBeforeNanos);
  }

  NodeStatus refused(String message) {
    return new NodeStatus(name, phase, process, ready, message, failures, notBeforeNanos);
  }

  /**
   * The status after the process has ended; the delay doubles with each end that followed no steady
   * run.
   */
  NodeStatus ended(long nowNanos, boolean wasSteady) {
    int counted = wasSteady ? 1 : failures + 1;
    long delay = new Backoff(FIRST_DELAY, MAX_DELAY).after(counted).toNanos();
    Phase next = phase == Phase.HELD ? Phase.HELD : Phase.WAITING;
    return new NodeStatus(name, next, ProcessMark.NONE, null, problem, counted, nowNanos + delay);
  }

  NodeStatus held() {
    return new NodeStatus(name, Phase.HELD, process, ready, problem, failures, notBeforeNanos);
  }

  /** The status after an order to stop: the node is not ready until another process has started. */
  NodeStatus stopping() {
    return new NodeStatus(name, Phase.STOPPING, process, ready, problem, failures, notBeforeNanos);
  }

  NodeStatus letGo() {
    if (process.equals(ProcessMark.NONE)) {
      return waiting(name);
    }
    Phase running = ready == null ? Phase.STARTING : Phase.READY;
    return new NodeStatus(name, running, process, ready, problem, failures, notBeforeNanos);
  }

  /** Whether its process may be about to found or join the cluster. */
  boolean isStarting() {
    return ready == null && !process.equals(ProcessMark.NONE);
  }

  boolean mayStart(long nowNanos) {
    return phase == Phase.WAITING
        && (notBeforeNanos == Long.MIN_VALUE || nowNanos - notBeforeNanos >= 0);
  }

  /**
   * The node's entry in the state file.
   *
   * @param startTook how long its process took until it was ready
   */
  WardenState.NodeState state(Duration startTook) {
    return new WardenState.NodeState(
        name, name(phase), process, ready, problem, startTook.toMillis());
  }

  private static String name(Phase phase) {
    return phase.name().toLowerCase(Locale.ROOT);
  }
}
