package io.mycelium.host;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of a host at one moment. States and reasons are text for people.
 *
 * @param log what the host knows of the release log
 * @param slots the loaded versions, and the last few that have ended
 * @param bundles the versions on disk, and the last few that have failed or left
 */
public record HostDescription(Log log, List<Slot> slots, List<Bundle> bundles) {
  /** Copies the lists. */
  public HostDescription {
    slots = List.copyOf(slots);
    bundles = List.copyOf(bundles);
  }

  /**
   * The host's copy of the release log.
   *
   * @param lastIndex the number of its statements
   * @param refreshedAt when a source last had exactly this log, also before a restart
   * @param problems why sources have failed in the last refresh
   */
  public record Log(long lastIndex, Optional<Instant> refreshedAt, List<String> problems) {
    /** Copies the list. */
    public Log {
      problems = List.copyOf(problems);
    }
  }

  /**
   * One load of one version.
   *
   * @param component the component's name
   * @param version its version
   * @param state {@code LOADING}, {@code ACTIVE}, {@code DRAINING}, {@code UNLOADING}, {@code
   *     UNLOADED} or {@code LEAKED}
   * @param reason why it is in that state; may be empty
   * @param tier {@code layer}, {@code process} or {@code wasm}
   * @param leases the open leases on it, and on components that depend on it
   * @param memoryBytes the memory that counts against the limit
   */
  public record Slot(
      String component,
      String version,
      String state,
      String reason,
      String tier,
      int leases,
      long memoryBytes) {}

  /**
   * The files of one version.
   *
   * @param component the component's name
   * @param version its version
   * @param state {@code DISCOVERING}, {@code DOWNLOADING}, {@code VERIFYING}, {@code CACHED},
   *     {@code REMOVED}, {@code FAILED} or {@code QUARANTINED}
   * @param reason why it is in that state; may be empty
   */
  public record Bundle(String component, String version, String state, String reason) {}
}
