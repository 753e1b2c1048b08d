package io.mycelium.machine.warden;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Checks and starts the program that replaces this warden. The warden does both itself, so that the
 * next one has the same user, limits, mounts and control group, whoever calls the command.
 */
record Successor(Path root, boolean detached) {
  private static final Duration CHECK_LIMIT = Duration.ofSeconds(50);

  /** The shell's standard input ends when this process does. */
  private static final String AFTER_EXIT = "read -r _; exec \"$0\" up --detach --data \"$1\"";

  RestartPlan.Mode mode() {
    if (detached) {
      return RestartPlan.Mode.DETACHED;
    }
    long parent = ProcessHandle.current().parent().map(ProcessHandle::pid).orElse(0L);
    if (Long.toString(parent).equals(System.getenv("MYCELIUM_MAIN_PID"))) {
      return RestartPlan.Mode.SUPERVISED;
    }
    return parent <= 1 ? RestartPlan.Mode.BY_INIT : RestartPlan.Mode.FOREGROUND;
  }

  /** Refuses a program that can't run here, or that refuses the directory. */
  void check(RestartOrder order) {
    try {
      Process check =
          process(order, List.of(order.launcher(), RestartOrder.CHECK, "--data", root.toString()))
              .start();
      check.getOutputStream().close();
      if (!check.waitFor(CHECK_LIMIT)) {
        check.destroyForcibly();
        throw new WardenException(
            "%s has not checked the settings within %d s; try again"
                .formatted(order.launcher(), CHECK_LIMIT.toSeconds()));
      }
      if (check.exitValue() != 0) {
        throw new WardenException(
            new String(check.getInputStream().readAllBytes(), UTF_8)
                .replaceAll("(?m)^mycelium: ", "")
                .strip());
      }
    } catch (IOException e) {
      throw new WardenException(
          "the warden can't run %s (%s); install it where the warden's user and unit can read it, such as /opt, and keep the running installation in place until the restart"
              .formatted(order.launcher(), e.getMessage()),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new WardenException("the check was interrupted", e);
    }
  }

  /** Has the program started after this process's exit; returns the process that does so. */
  ProcessMark arrange(RestartOrder order) {
    try {
      return ProcessMark.of(
          switch (mode()) {
            case DETACHED ->
                process(
                        order,
                        OwnProgram.inOwnSession(
                            List.of(
                                "/bin/sh", "-c", AFTER_EXIT, order.launcher(), root.toString())))
                    .redirectOutput(RestartOrder.log(root).toFile())
                    .start()
                    .toHandle();
            case SUPERVISED -> tellMainProcess(order);
            case BY_INIT, FOREGROUND ->
                throw new WardenException("nothing would start the next warden");
          });
    } catch (IOException e) {
      throw new WardenException(
          "the next start can't be prepared in %s (%s); check its disk".formatted(root, e), e);
    }
  }

  /**
   * Writes the launcher and its variables for {@code supervise.sh}, which may be of any version.
   */
  private ProcessHandle tellMainProcess(RestartOrder order) throws IOException {
    StringBuilder words = new StringBuilder(order.launcher()).append('\0');
    order.variables().forEach((name, value) -> words.append(name + "=" + value + '\0'));
    DurableFile.replace(
        root.resolve("restart.next"), words.toString().getBytes(UTF_8), DurableFile.OWNER_ONLY);
    return ProcessHandle.current().parent().orElseThrow();
  }

  private ProcessBuilder process(RestartOrder order, List<String> command) {
    ProcessBuilder builder = OwnProgram.process(command).redirectErrorStream(true);
    builder.environment().putAll(order.variables());
    // The working directory may have been that of an installation which is gone.
    return Files.isDirectory(Path.of("").toAbsolutePath())
        ? builder
        : builder.directory(root.toFile());
  }
}
