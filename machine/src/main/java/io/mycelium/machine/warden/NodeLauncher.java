package io.mycelium.machine.warden;

import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Starts the processes of nodes. One may start ahead, while the warden opens the journal: it
 * touches nothing of the fleet before its first order.
 */
final class NodeLauncher implements AutoCloseable {
  /** A warden that starts its first node at all does so within this time. */
  private static final Duration UNUSED_LIMIT = Duration.ofSeconds(5);

  private final Map<Path, Process> ahead = new ConcurrentHashMap<>();
  private final boolean ofWorker;

  NodeLauncher(boolean ofWorker) {
    this.ofWorker = ofWorker;
  }

  /** Starts the process that {@link #start} returns next for this node's directory. */
  void startAhead(Path directory) {
    try {
      ahead.put(directory, launch(directory));
    } catch (WardenException e) {
      // The warden tries again, and reports that failure as the node's.
    }
  }

  /** A process of the node in this directory, which waits for its first order. */
  Process start(Path directory) {
    Process process = ahead.remove(directory);
    return process != null && process.isAlive() ? process : launch(directory);
  }

  private Process launch(Path directory) {
    try {
      return OwnProgram.process(OwnProgram.node(directory, ofWorker))
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(NodeLog.of(directory).toFile()))
          .start();
    } catch (IOException e) {
      throw new WardenException("a node's process can't be started: " + e, e);
    }
  }

  /** Closes after the time in which a new warden starts its first node. */
  void closeSoon() {
    CompletableFuture.delayedExecutor(UNUSED_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .execute(this::close);
  }

  /** Ends a process that was started ahead and is unused; {@link #start} goes on working. */
  @Override
  public void close() {
    ahead.keySet().stream()
        .map(ahead::remove)
        .filter(Objects::nonNull)
        .forEach(Process::destroyForcibly);
  }
}
