package io.mycelium.runtime.exec;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The settings below {@code mycelium.programs}.
 *
 * @param maxRunning the most attempts that run at once on the node
 * @param totalMemoryBytes the most memory that those may ask for together
 * @param defaultMemoryBytes the memory of an attempt whose component declares none
 * @param maxDiskBytes the most that an attempt may have in its output and temporary files
 * @param stopGrace the time between SIGTERM and SIGKILL
 * @param sandbox whether bubblewrap is used
 * @param path the {@code PATH} of programs
 * @param visiblePaths the paths that the sandbox shows besides the system's files, read-only
 * @param offers the folders and devices that programs may ask for
 * @param maxPause how long a program stays paused without a lease, before it is killed
 */
public record ProgramSettings(
    int maxRunning,
    long totalMemoryBytes,
    long defaultMemoryBytes,
    long maxDiskBytes,
    Duration stopGrace,
    Mode sandbox,
    String path,
    List<Path> visiblePaths,
    List<HostOffer> offers,
    Duration maxPause) {
  /** Must end well before a task stops waiting for a cancelled attempt. */
  private static final Duration MAX_STOP_GRACE = Duration.ofSeconds(25);

  private static final Duration DEFAULT_MAX_PAUSE = Duration.ofHours(1);
  private static final Duration LONGEST_PAUSE = Duration.ofDays(30);
  private static final long MIN_BYTES = 1L << 20;

  /** Whether bubblewrap is used. */
  public enum Mode {
    /** Bubblewrap is used where it works. */
    AUTO,
    /** Always; a node without it loads no program. */
    REQUIRED,
    /** Never. */
    OFF;

    /** Reads the setting's value. */
    public static Mode parse(String text) {
      return switch (text) {
        case "auto" -> AUTO;
        case "required" -> REQUIRED;
        case "off" -> OFF;
        default -> throw wrong("sandbox", text, "auto, required or off");
      };
    }
  }

  /** Refuses a wrong value with its key. */
  public ProgramSettings {
    visiblePaths = List.copyOf(visiblePaths);
    offers = List.copyOf(offers);
    requireNotNested(offers);
    if (maxRunning < 1) {
      throw wrong("max-running", maxRunning, "at least 1");
    }
    requireSize("total-memory", totalMemoryBytes);
    requireSize("default-memory", defaultMemoryBytes);
    requireSize("max-disk", maxDiskBytes);
    if (stopGrace.isNegative() || stopGrace.compareTo(MAX_STOP_GRACE) > 0) {
      throw wrong("stop-grace", stopGrace, "0 to %d s".formatted(MAX_STOP_GRACE.toSeconds()));
    }
    if (maxPause.isNegative() || maxPause.compareTo(LONGEST_PAUSE) > 0) {
      throw wrong("max-pause", maxPause, "0 to %d days".formatted(LONGEST_PAUSE.toDays()));
    }
    if (!visiblePaths.stream().allMatch(each -> each.isAbsolute() && each.getNameCount() > 0)) {
      throw wrong("visible-paths", visiblePaths, "a list of absolute paths other than /");
    }
  }

  /** Settings with the default pause. */
  public ProgramSettings(
      int maxRunning,
      long totalMemoryBytes,
      long defaultMemoryBytes,
      long maxDiskBytes,
      Duration stopGrace,
      Mode sandbox,
      String path,
      List<Path> visiblePaths,
      List<HostOffer> offers) {
    this(
        maxRunning,
        totalMemoryBytes,
        defaultMemoryBytes,
        maxDiskBytes,
        stopGrace,
        sandbox,
        path,
        visiblePaths,
        offers,
        DEFAULT_MAX_PAUSE);
  }

  /** Refuses at the start what {@link HostOffers} would refuse for each attempt. */
  private static void requireNotNested(List<HostOffer> offers) {
    for (HostOffer outer : offers) {
      for (HostOffer inner : offers) {
        if (outer.writable()
            && inner.path().startsWith(outer.path())
            && !inner.path().equals(outer.path())) {
          throw new IllegalArgumentException(outer.nesting(inner.setting()));
        }
      }
    }
  }

  private static void requireSize(String key, long bytes) {
    if (bytes < MIN_BYTES) {
      throw wrong(key, bytes + " bytes", "at least 1 MiB");
    }
  }

  private static IllegalArgumentException wrong(String key, Object value, String allowed) {
    return new IllegalArgumentException(
        "mycelium.programs.%s is %s, it must be %s".formatted(key, value, allowed));
  }

  /** A size for messages, rounded up. */
  static String mebibytes(long bytes) {
    return Math.ceilDiv(bytes, MIN_BYTES) + " MiB";
  }
}
