package io.mycelium.machine.warden;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process of one node: a child of this warden, or one that a warden before it has started. It
 * prints into a log file of its own, so that nothing ties its life to that of its warden.
 */
final class NodeProcess {
  private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);

  private final ProcessHandle handle;
  private final ProcessMark mark;
  private final @Nullable Process child;
  private volatile boolean wasKilled;

  private NodeProcess(ProcessHandle handle, @Nullable Process child) {
    this.handle = handle;
    this.mark = ProcessMark.of(handle);
    this.child = child;
  }

  /** Lets a new process run its node, by giving it its first order. */
  static NodeProcess start(Process process, ControlLine.Run run) {
    try (BufferedWriter orders = process.outputWriter(StandardCharsets.UTF_8)) {
      orders.write(run.line());
      orders.newLine();
    } catch (IOException e) {
      LOG.warn("process {} did not accept a command", process.pid(), e);
    }
    return new NodeProcess(process.toHandle(), process);
  }

  /** Takes over a process that runs. */
  static NodeProcess adopt(ProcessHandle handle) {
    return new NodeProcess(handle, null);
  }

  ProcessMark mark() {
    return mark;
  }

  /** Calls back once when the process has ended; for an adopted one, poll {@link #isGone}. */
  void onEnd(Consumer<String> how) {
    if (child != null) {
      var _ = child.onExit().thenAccept(ended -> how.accept("code " + ended.exitValue()));
    }
  }

  boolean isAdopted() {
    return child == null;
  }

  /** Whether an adopted process has ended; the system notifies only a parent. */
  boolean isGone() {
    return child == null && mark.running().isEmpty();
  }

  /** Asks the process to shut down cleanly. */
  void end() {
    handle.destroy();
  }

  void kill() {
    wasKilled = true;
    handle.destroyForcibly();
  }

  boolean wasKilled() {
    return wasKilled;
  }

  /** Waits for the end; false if it still runs after the time. */
  boolean awaitEnd(Duration limit) {
    return mark.awaitEnd(limit);
  }
}
