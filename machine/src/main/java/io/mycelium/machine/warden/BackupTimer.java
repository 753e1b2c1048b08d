package io.mycelium.machine.warden;

import io.mycelium.distribution.Backoff;
import io.mycelium.machine.backup.BackupHealth;
import io.mycelium.machine.backup.BackupPlan;
import io.mycelium.machine.backup.BackupRuns;
import io.mycelium.machine.backup.BackupSchedule;
import io.mycelium.machine.identity.FleetDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the scheduled backups of a fleet directory. Each is a process of its own, so that neither
 * its memory nor a folder that hangs affects the warden.
 */
final class BackupTimer implements AutoCloseable {
  /** How long after its start the warden waits for its nodes, whose components take part. */
  static final Duration START_WAIT = Duration.ofMinutes(10);

  /** The pause after a failure, unless the next due time is earlier. */
  static final Backoff RETRY = new Backoff(Duration.ofMinutes(5), Duration.ofHours(6));

  private static final Logger LOG = LoggerFactory.getLogger(BackupTimer.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final String OUTPUT = "backup.log";

  private final Path root;
  private final InstantSource clock;
  private final List<String> command;
  private final Instant created;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());
  private @Nullable Process running;
  private Instant failedAt = Instant.EPOCH;
  private long failures;

  /** The end of the last backup before the running one. */
  private long endedBeforeMs;

  /** A timer that takes a backup by running this command. */
  BackupTimer(Path root, InstantSource clock, List<String> command) {
    this.root = root;
    this.clock = clock;
    this.command = command;
    this.created = clock.instant();
  }

  /** The timer of a warden. */
  static BackupTimer of(Path root, InstantSource clock) {
    return new BackupTimer(
        root,
        clock,
        OwnProgram.command(List.of("backup-schedule", "run", "--data", root.toString())));
  }

  /** Begins to look for due backups. */
  void start() {
    long everyMs = INTERVAL.toMillis();
    var _ = timer.scheduleWithFixedDelay(this::tick, everyMs, everyMs, TimeUnit.MILLISECONDS);
  }

  /** Notes the end of a backup, or starts one that is due; returns whether one runs. */
  synchronized boolean tick() {
    try {
      Process last = running;
      if (last != null && !last.isAlive()) {
        running = null;
        ended(last.exitValue());
      } else if (last == null && !timer.isShutdown() && isDue(clock.instant())) {
        endedBeforeMs = lastEndMs();
        running = launch();
      }
    } catch (IOException | RuntimeException e) {
      // The list of problems shows a damaged plan, and a backup that stays due.
      LOG.debug("no scheduled backup can be started", e);
    }
    return running != null;
  }

  private boolean isDue(Instant now) {
    BackupPlan plan = BackupPlan.read(root).orElse(null);
    if (plan == null
        || FleetDirectory.open(root)
            .flatMap(fleet -> BackupHealth.of(fleet, now))
            .filter(BackupHealth::due)
            .isEmpty()) {
      failures = 0;
      return false;
    }
    boolean pauses =
        failures > 0
            && isWithin(RETRY.after(failures), failedAt, now)
            && now.isBefore(plan.after(failedAt));
    boolean starting = isWithin(START_WAIT, created, now) && !nodesHaveStarted();
    return !pauses && !starting && !BackupSchedule.isRunning(root);
  }

  private static boolean isWithin(Duration time, Instant since, Instant now) {
    return !now.isBefore(since) && now.isBefore(since.plus(time));
  }

  private boolean nodesHaveStarted() {
    return WardenState.read(root)
        .filter(state -> state.nodes().stream().allMatch(node -> node.isReady() || node.isHeld()))
        .isPresent();
  }

  private Process launch() throws IOException {
    ProcessBuilder builder = OwnProgram.process(command).redirectErrorStream(true);
    builder.environment().remove("MYCELIUM_URL");
    Process process = builder.redirectOutput(root.resolve(OUTPUT).toFile()).start();
    LOG.info("started a scheduled backup as process {}", process.pid());
    return process;
  }

  private long lastEndMs() {
    return BackupRuns.read(root).map(BackupRuns::endedMs).orElse(0L);
  }

  private void ended(int code) {
    // An incomplete backup exits with 1, but was taken, and has recorded its gaps.
    if (code == 0 || lastEndMs() != endedBeforeMs) {
      failures = 0;
      return;
    }
    failures++;
    failedAt = clock.instant();
    String reason =
        "its process has ended with the code %d; see %s".formatted(code, root.resolve(OUTPUT));
    LOG.warn("the scheduled backup has failed: {}", reason);
    // A process that was killed has recorded nothing.
    BackupRuns.read(root)
        .filter(runs -> runs.failure().isEmpty() && !BackupSchedule.isRunning(root))
        .ifPresent(runs -> runs.failed(reason).write(root));
  }

  /** Ends a running backup; it is still due at the next start. */
  @Override
  public synchronized void close() {
    timer.shutdown();
    if (running != null) {
      running.destroyForcibly();
    }
  }
}
