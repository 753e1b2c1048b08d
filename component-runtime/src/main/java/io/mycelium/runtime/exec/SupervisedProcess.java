package io.mycelium.runtime.exec;

import io.mycelium.distribution.Deadline;
import io.mycelium.runtime.supervisor.AttemptRecord;
import io.mycelium.runtime.supervisor.LogSpool;
import io.mycelium.runtime.supervisor.ProcessId;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import io.mycelium.runtime.supervisor.Supervisor;
import io.mycelium.runtime.supervisor.WatcherReport.Phase;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A sandbox below a {@link Supervisor}. The output of a young program waits in its pipes. An older
 * one is handed to the watcher, and is adoptable from then on. Only the attempt's thread uses this.
 */
final class SupervisedProcess implements ProgramProcess {
  /** Starting the watcher would add much to the cost of a program that ends before this age. */
  static final Duration YOUNG = Duration.ofMillis(100);

  /** A pipe with this much will soon block its writer. */
  private static final int FULL_PIPE_BYTES = 32 << 10;

  static final Duration YOUNG_POLL = Duration.ofMillis(10);
  private static final Duration BUSY_POLL = Duration.ofMillis(20);

  private final Supervision supervision;
  private final AttemptRecord.Marks marks;
  private final Deadline youth = Deadline.after(YOUNG);

  /** The supervisor's shell; null if an earlier JVM has started it. */
  private final @Nullable Process child;

  private @Nullable AttemptOutput output;
  private List<LogSpool> spools = List.of();
  private boolean broken;

  SupervisedProcess(Supervision supervision, AttemptRecord.Marks marks, @Nullable Process child) {
    this.supervision = supervision;
    this.marks = marks;
    this.child = child;
  }

  @Override
  public void begin(AttemptOutput to) throws IOException {
    follow(to);
    if (child == null) {
      spools = to.spools(supervision.node().loggedLines());
      supervision.resume();
    } else {
      sendLine(child);
    }
  }

  @Override
  public void follow(AttemptOutput to) {
    output = to;
  }

  private static void sendLine(Process shell) {
    try {
      shell.getOutputStream().write('\n');
      shell.getOutputStream().flush();
    } catch (IOException _) {
      // The shell has exited, which the next wait sees.
    }
  }

  @Override
  public boolean awaitExit(Duration time) throws AttemptException, InterruptedException {
    Deadline end = Deadline.after(time);
    try {
      Duration idle = time;
      do {
        Duration wait = idle;
        if (child != null && supervision.folder().isEmpty()) {
          handOverIfDue(child);
          wait = YOUNG_POLL;
        } else if (pump()) {
          wait = Duration.ZERO;
          idle = BUSY_POLL;
        }
        if (awaitShell(wait)) {
          return true;
        }
      } while (!end.isOver());
    } catch (IOException e) {
      throw AttemptOutput.unstored(e);
    }
    // The cause may be a limit of the control group, which the attempt checks after an exit.
    broken = supervisor().filter(Supervisor::isBroken).isPresent();
    return broken;
  }

  private boolean awaitShell(Duration time) throws InterruptedException {
    if (child != null) {
      return child.waitFor(time);
    }
    ProcessId shell = supervisor().orElseThrow().shell();
    if (time.isPositive() && shell.lives()) {
      Deadline.pauseUnlessInterrupted(time);
    }
    return !shell.lives();
  }

  private void handOverIfDue(Process shell) throws IOException {
    if (!youth.isOver() && !hasFullPipe(shell)) {
      return;
    }
    Optional<Supervisor> started = Supervisor.of(ProcessId.of(shell.pid()));
    if (started.isPresent()) {
      AttemptOutput to = Objects.requireNonNull(output);
      supervision.declare(started.get(), marks, to.maxStdoutBytes());
      spools = to.spools(supervision.node().loggedLines());
      sendLine(shell);
    }
  }

  static boolean hasFullPipe(Process process) throws IOException {
    return isFull(process.getInputStream()) || isFull(process.getErrorStream());
  }

  private static boolean isFull(InputStream pipe) throws IOException {
    // The JDK replaces the pipe under this lock when the process exits.
    synchronized (pipe) {
      return pipe.available() >= FULL_PIPE_BYTES;
    }
  }

  private boolean pump() throws IOException {
    boolean hasRead = false;
    for (LogSpool spool : spools) {
      hasRead |= spool.pump();
    }
    return hasRead;
  }

  private Optional<Supervisor> supervisor() {
    return supervision.folder().map(folder -> folder.record().supervisor());
  }

  private Phase phase() {
    return supervision.folder().map(folder -> folder.report().phase()).orElse(Phase.STARTING);
  }

  @Override
  public Optional<ProcessHandle> handle() {
    return supervisor().flatMap(started -> started.sandbox().handle());
  }

  @Override
  public boolean end() {
    SupervisedFolder folder = supervision.folder().orElse(null);
    if (folder == null) {
      // A shell that was killed has not waited for its sandbox.
      return child != null && !child.isAlive() && child.exitValue() < ProgramAttempt.SIGNALS;
    }
    if (folder.hasProcesses()) {
      folder.killSandbox();
    }
    return !folder.hasProcesses() && phase() == Phase.ENDED;
  }

  /** Whether the program has ended before the watcher began to copy its pipes. */
  private boolean wasNeverWatched() {
    return supervision.folder().map(folder -> !folder.wasWatched()).orElse(true);
  }

  @Override
  public boolean drain(AttemptOutput to, Duration limit) throws IOException, InterruptedException {
    if (child != null && wasNeverWatched()) {
      to.read(child, supervision.threads());
      return to.awaitEnd(limit);
    }
    for (LogSpool spool : spools) {
      spool.finish();
    }
    return true;
  }

  @Override
  public void requireWholeOutput(AttemptOutput to) throws AttemptException {
    supervision.requireNotKilled();
    if (child != null && !broken && wasNeverWatched()) {
      return;
    }
    switch (phase()) {
      case ENDED -> {}
      case UNSTORED -> throw to.unstored();
      case KILLED ->
          throw supervision.lost(
              "its node had no lease, and it did not stay paused or could wait no longer");
      case STARTING, RUNNING, PAUSED -> throw supervision.lost("its supervisor was killed");
    }
  }

  @Override
  public int status() throws AttemptException, InterruptedException {
    return child != null
        ? child.waitFor()
        : supervision
            .folder()
            .orElseThrow()
            .exitStatus()
            .orElseThrow(() -> supervision.lost("its exit status is unknown"));
  }
}
