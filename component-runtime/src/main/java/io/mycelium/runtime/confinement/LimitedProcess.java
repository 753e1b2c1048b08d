package io.mycelium.runtime.confinement;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;

/**
 * A process that was put under its limits before it ran any code of its own.
 *
 * @param held its control group, if it has one
 */
public record LimitedProcess(Process process, Confinement.Held held) {
  /** The descriptor of the first of the {@linkplain Inherited#opened opened files}. */
  public static final int FIRST_DESCRIPTOR = 3;

  /** The most opened files, since a shell names no descriptor above 9. */
  public static final int MAX_OPENED = 7;

  /** Allows for code and cached pages of files. */
  private static final long BESIDE_BYTES = 64L << 20;

  /**
   * Sets the limits. If the machine runs out of memory, the kernel kills a program before the node.
   * No resource limit bounds memory, since those count reservations. The command is in the
   * arguments and is never parsed.
   */
  private static final String SCRIPT =
      "{ ulimit -n \"$0\"; echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null;"
          + " exec <\"$1\"; shift;";

  /**
   * The limits and the input that each process inherits.
   *
   * @param files its {@code RLIMIT_NOFILE}
   * @param input the file that is its standard input
   * @param capabilities whether it keeps the node's ambient capabilities
   * @param opened files that it can read from consecutive descriptors
   */
  public record Inherited(int files, Path input, boolean capabilities, List<Path> opened) {}

  /**
   * Starts the builder's command.
   *
   * @param hold puts the process with this id into its control group
   */
  public static LimitedProcess start(
      ProcessBuilder builder, Inherited inherited, LongFunction<Confinement.Held> hold)
      throws IOException {
    LimitedProcess limited = paused(builder, inherited, hold, UnaryOperator.identity());
    limited.begin();
    return limited;
  }

  /**
   * The same, but the command waits for {@link #begin}.
   *
   * @param around gets the shell commands that become the process, and returns those to run
   */
  public static LimitedProcess paused(
      ProcessBuilder builder,
      Inherited inherited,
      LongFunction<Confinement.Held> hold,
      UnaryOperator<String> around)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "/bin/sh",
                "-c",
                "read -r go || exit; " + around.apply(script(inherited.opened().size())),
                Integer.toString(inherited.files()),
                inherited.input().toAbsolutePath().toString()));
    inherited.opened().forEach(file -> command.add(file.toAbsolutePath().toString()));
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

  private static String script(int opened) {
    StringBuilder script = new StringBuilder(SCRIPT);
    for (int i = 0; i < opened; i++) {
      script.append(" exec ").append(FIRST_DESCRIPTOR + i).append("<\"$1\"; shift;");
    }
    return script.append(" exec \"$@\"").toString();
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
