package io.mycelium.node.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.Backoff;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.machine.warden.ProcessMark;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process of k3s and its log. It does not carry the mark by which the warden kills a node's
 * programs, because the pods would inherit that.
 */
final class K3sProcess implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(K3sProcess.class);
  private static final Duration FIRST_WAIT = Duration.ofSeconds(1);
  private static final Duration MAX_WAIT = Duration.ofMinutes(1);

  /** Less than the time that a node's last step of shutdown has. */
  private static final Duration STOP_LIMIT = Duration.ofSeconds(3);

  private static final long MAX_LOG_BYTES = 16L << 20;
  private static final int TAIL_BYTES = 4096;

  /** With the file's own path, so that a copy of the directory does not stop the original's k3s. */
  record Started(String file, ProcessMark process) {}

  private final Path log;
  private final Path mark;
  private final LongSupplier nanoTime;
  private @Nullable Process process;
  private long startedAt;
  private long mayStartAt;
  private long exits;
  private String lastExit = "";
  private boolean closed;

  K3sProcess(Path folder, LongSupplier nanoTime) {
    this.log = folder.resolve("k3s.log");
    this.mark = folder.resolve("process.json");
    this.nanoTime = nanoTime;
    this.mayStartAt = nanoTime.getAsLong();
  }

  /** Whether k3s runs. Also records an exit, and rotates the log at its size limit. */
  synchronized boolean poll() throws IOException {
    if (process != null && !process.isAlive()) {
      long now = nanoTime.getAsLong();
      exits = now - startedAt > MAX_WAIT.toNanos() ? 1 : exits + 1;
      mayStartAt = now + new Backoff(FIRST_WAIT, MAX_WAIT).after(exits).toNanos();
      int code = process.exitValue();
      process = null;
      lastExit = "k3s exited with code %d, and %s ended with: %s".formatted(code, log, lastLine());
      LOG.warn("{}", lastExit);
    }
    if (log.toFile().length() > MAX_LOG_BYTES) {
      try {
        Files.copy(log, log.resolveSibling("k3s.log.1"), StandardCopyOption.REPLACE_EXISTING);
      } finally {
        Files.write(log, new byte[0]);
      }
    }
    return process != null;
  }

  private String lastLine() {
    try (InputStream in = Files.newInputStream(log)) {
      in.skipNBytes(Math.max(0, Files.size(log) - TAIL_BYTES));
      String tail = new String(in.readNBytes(TAIL_BYTES), UTF_8).strip();
      return KubernetesException.quoted(
          tail.substring(tail.lastIndexOf('\n') + 1).replaceAll("K10\\w+::\\S+", "(token)"));
    } catch (IOException e) {
      return OperatorWords.reason(e);
    }
  }

  /** The last exit of k3s; empty if there was none, or if it has been healthy since. */
  synchronized String lastExit() {
    return lastExit;
  }

  synchronized void wasHealthy() {
    lastExit = "";
  }

  /** Whether the wait after an exit is over. */
  synchronized boolean mayStart() {
    return nanoTime.getAsLong() - mayStartAt >= 0;
  }

  synchronized void start(List<String> command) throws IOException {
    if (closed) {
      return;
    }
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    // Variables of k3s would override the configuration, and ours may hold secrets.
    builder.environment().keySet().removeIf(name -> name.matches("(K3S|MYCELIUM|NOTIFY)_.*"));
    Process started = builder.start();
    try {
      PrivateFiles.write(mark, new Started(mark.toString(), ProcessMark.of(started.toHandle())));
    } catch (WardenException e) {
      started.destroyForcibly();
      throw e;
    }
    process = started;
    startedAt = nanoTime.getAsLong();
    started.getOutputStream().close();
    LOG.info("started {} as process {}", String.join(" ", command), started.pid());
  }

  /** Stops k3s, even one that a killed earlier process of this node has left. */
  synchronized void stop() {
    ProcessMark running =
        PrivateFiles.read(mark, Started.class)
            .filter(started -> started.file().equals(mark.toString()))
            .map(Started::process)
            .orElse(ProcessMark.NONE);
    running.running().ifPresent(ProcessHandle::destroy);
    if (!running.awaitEnd(STOP_LIMIT)) {
      running.running().ifPresent(ProcessHandle::destroyForcibly);
      var _ = running.awaitEnd(STOP_LIMIT);
    }
    process = null;
  }

  @Override
  public synchronized void close() {
    closed = true;
    stop();
  }
}
