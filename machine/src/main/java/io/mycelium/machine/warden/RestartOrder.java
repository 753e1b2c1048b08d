package io.mycelium.machine.warden;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;

/**
 * The program that replaces a warden. A warden of another version reads this.
 *
 * @param variables added to the warden's environment
 * @param force whether to go on although the fleet does not confirm that it keeps the programs
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record RestartOrder(String launcher, Map<String, String> variables, boolean force) {
  /** The hidden command with which the next program checks the directory. */
  public static final String CHECK = "restart-check";

  private static final Duration MAX_GAP = Duration.ofMinutes(2);

  /** Exists from the order until the next warden can be found. */
  static Path mark(Path root) {
    return root.resolve("restarting");
  }

  /** Whether the nodes of a directory stop or are away because of an order. */
  public static boolean isUnderWay(Path root, InstantSource clock) {
    return Instant.ofEpochMilli(mark(root).toFile().lastModified())
        .plus(MAX_GAP)
        .isAfter(clock.instant());
  }

  /** The output of the start of a detached warden's successor. */
  public static Path log(Path root) {
    return root.resolve("restart.log");
  }
}
