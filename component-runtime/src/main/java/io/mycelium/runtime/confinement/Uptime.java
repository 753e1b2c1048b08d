package io.mycelium.runtime.confinement;

import java.nio.file.Path;
import java.time.Duration;

/** The time since the machine's boot: the only steady clock that a shell can read. */
public final class Uptime {
  /** The unit of the clock. */
  public static final Duration TICK = Duration.ofMillis(10);

  private Uptime() {}

  /** The ticks since the boot; 0 on a system without {@code /proc}. */
  public static long now() {
    return Long.parseLong(
        "0" + ProcFile.read(Path.of("/proc/uptime")).split(" ", 2)[0].replace(".", ""));
  }

  /** A duration in whole ticks. */
  public static long ticks(Duration time) {
    return time.toMillis() / TICK.toMillis();
  }
}
