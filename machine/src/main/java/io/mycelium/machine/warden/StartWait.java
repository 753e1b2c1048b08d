package io.mycelium.machine.warden;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.PrivateFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Why a node's process waits at its start, before it reports that as a problem. */
public record StartWait(long pid, String reason) {
  private static final String FILE = "start-wait.json";

  /** Longer than a member waits before it forms a new cluster. */
  private static final Duration LONG_STEP = Duration.ofSeconds(15);

  private static final Duration REFRESH = Duration.ofSeconds(2);

  /** Keeps this in a node's folder, if the disk allows it; returns whether it did. */
  public boolean write(Path folder) {
    try {
      PrivateFiles.write(folder.resolve(FILE), this);
      return true;
    } catch (WardenException unwritable) {
      return false;
    }
  }

  /** Runs a step of this process's start, and shows its reason while it takes long. */
  public static void during(Path folder, Supplier<String> reason, Runnable step) {
    during(folder, LONG_STEP, reason, step);
  }

  static void during(Path folder, Duration after, Supplier<String> reason, Runnable step) {
    long pid = ProcessHandle.current().pid();
    AtomicBoolean isShown = new AtomicBoolean();
    Runnable show =
        () -> {
          if (new StartWait(pid, reason.get()).write(folder)) {
            isShown.set(true);
          }
        };
    try (ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory())) {
      var _ =
          timer.scheduleWithFixedDelay(
              show, after.toMillis(), REFRESH.toMillis(), TimeUnit.MILLISECONDS);
      step.run();
    }
    if (isShown.get()) {
      var _ = new StartWait(pid, "").write(folder);
    }
  }

  /** The reason of a node's present process, while that is starting. */
  public static Optional<String> of(Path folder, WardenState.NodeState node) {
    return node.ready() != null
        ? Optional.empty()
        : PrivateFiles.read(folder.resolve(FILE), StartWait.class)
            .filter(wait -> wait.pid() == node.pid() && !wait.reason().isEmpty())
            .map(wait -> "%s waits: %s".formatted(node.name(), wait.reason()));
  }
}
