package io.mycelium.cli.autostart;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a program of the operating system that prints a few lines at most. */
@FunctionalInterface
interface SystemPrograms {
  /** The exit code of a program that is not installed. */
  int MISSING = 127;

  /** Longer than the 25 s after which D-Bus gives up. */
  int LIMIT_SECONDS = 60;

  /** The exit code of a program, and all that it has printed. */
  record Ended(int code, String output) {}

  Ended run(List<String> command);

  /** Runs a command on this machine. */
  static Ended onThisMachine(List<String> command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        return new Ended(1, "no answer within %d s".formatted(LIMIT_SECONDS));
      }
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      return new Ended(process.exitValue(), output.strip());
    } catch (IOException e) {
      return new Ended(MISSING, command.getFirst() + " is not installed");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RefusedException(command.getFirst() + " was interrupted", e);
    }
  }
}
