package io.mycelium.runtime.supervisor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.confinement.Uptime;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * A shell that kills a program without a {@link Supervisor} when this JVM's lease has ended. It
 * acts while the JVM and its warden hang or are dead.
 */
public final class LeaseGuard {
  private final Process shell;

  private LeaseGuard(Process shell) {
    this.shell = shell;
  }

  /**
   * Guards a program's first process and those with its mark; empty on a system that has no {@link
   * Uptime}.
   *
   * @param continuation how long after the node's last contact they may run in any case
   */
  public static Optional<LeaseGuard> start(
      LeaseFiles leases, Duration continuation, String mark, ProcessId first) throws IOException {
    long pid = ProcessHandle.current().pid();
    if (Uptime.now() == 0 || !leases.servesSupervisors(pid)) {
      return Optional.empty();
    }
    try (InputStream script =
        Objects.requireNonNull(LeaseGuard.class.getResourceAsStream("guard.sh"))) {
      ProcessBuilder builder =
          new ProcessBuilder(
              "/bin/sh",
              "-c",
              new String(script.readAllBytes(), UTF_8),
              "guard",
              leases.ofSupervisors(pid).toAbsolutePath().toString(),
              Long.toString(Uptime.ticks(continuation)),
              mark,
              Long.toString(first.pid()),
              first.start());
      builder.environment().clear();
      builder.directory(new File("/")).redirectError(ProcessBuilder.Redirect.DISCARD);
      return Optional.of(new LeaseGuard(builder.start()));
    }
  }

  /** Ends the guard after the program's end, and returns whether it has killed the program. */
  public boolean end() {
    try {
      return shell.getInputStream().available() > 0;
    } catch (IOException unknown) {
      return true;
    } finally {
      shell.destroy();
    }
  }
}
