package io.mycelium.runtime.confinement;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/**
 * A process that was put under its limits before it ran any code of its own.
 *
 * @param held its control group, if it has one
 */
public record LimitedProcess(Process process, Confinement.Held held) {
  /** Allows for code and cached pages of files. */
  private static final long BESIDE_BYTES = 64L << 20;

  /**
   * Waits for a line, then sets the limits. If the machine runs out of memory, the kernel kills a
   * program before the node. No resource limit bounds memory, since those count reservations. The
   * command is in the arguments and is never parsed.
   */
  private static final String SCRIPT =
      "read -r go && { { ulimit -n \"$0\"; echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null;"
          + " exec <\"$1\"; shift; exec \"$@\"; }";

  /**
   * The limits and the input that each process inherits.
   *
   * @param files its {@code RLIMIT_NOFILE}
   * @param input the file that is its standard input
   * @param capabilities whether it keeps the node's ambient capabilities
   */
  public record Inherited(int files, Path input, boolean capabilities) {}

  /**
   * Starts the builder's command.
   *
   * @param hold puts the process with this id into its control group
   */
  public static LimitedProcess start(
      ProcessBuilder builder, Inherited inherited, LongFunction<Confinement.Held> hold)
      throws IOException {
    LimitedProcess limited = paused(builder, inherited, hold);
    limited.begin();
    return limited;
  }

  /** The same, but the command waits for {@link #begin}. */
  public static LimitedProcess paused(
      ProcessBuilder builder, Inherited inherited, LongFunction<Confinement.Held> hold)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "/bin/sh",
                "-c",
                SCRIPT,
                Integer.toString(inherited.files()),
                inherited.input().toAbsolutePath().toString()));
    command.addAll(builder.command());
    builder.command(command);
    Process process =
        (inherited.capabilities() ? builder : AmbientCapabilities.clear(builder)).start();
    boolean isHeld = false;
    try {
      Confinement.Held held = hold.apply(process.pid());
      isHeld = true;
      return new LimitedProcess(process, held);
    } catch (IllegalStateException e) {
      throw new IOException(e);
    } finally {
      if (!isHeld) {
        process.destroyForcibly();
      }
    }
  }

  /** Lets a paused process run its command. */
  public void begin() throws IOException {
    try (OutputStream go = process.getOutputStream()) {
      go.write('\n');
    }
  }

  /** The kernel's limit for all processes of a program that asks for this much memory. */
  public static long ceilingBytes(long memoryBytes) {
    return 2 * Math.min(memoryBytes, Long.MAX_VALUE / 4) + BESIDE_BYTES;
  }
}
