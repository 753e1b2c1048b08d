package io.mycelium.node.boot;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.RestoreHold;
import io.mycelium.node.problem.Finding;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member's knowledge of the {@link RestoreHold}. Until it has read that, it assumes one. */
final class HoldWatch {
  /** How often to {@link #refresh}. */
  static final Duration EVERY = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(HoldWatch.class);

  private final RestoreHold hold;
  private final FleetDirectory machine;
  private volatile boolean held = true;
  private volatile boolean known;

  /**
   * A watch that keeps the {@link RestoreHold#marker} current, and records the holds that it sees.
   */
  HoldWatch(RestoreHold hold, FleetDirectory machine) {
    this.hold = hold;
    this.machine = machine;
  }

  /** The last known state. Never blocks. */
  boolean isHeld() {
    return held;
  }

  /** Reads the record; the last known state stays while the journal is down. Blocks. */
  synchronized void refresh() {
    try {
      RestoreHold.State state = hold.read();
      held = state.isHeld();
      known = true;
      Path marker = RestoreHold.marker(machine);
      if (!held) {
        Files.deleteIfExists(marker);
      } else if (Files.notExists(marker)) {
        Files.write(marker, new byte[0]);
      }
      state.markSeen(machine);
    } catch (JournalUnavailableException | IOException e) {
      LOG.debug("the hold after a restore was not refreshed", e);
    }
  }

  /** Refuses a token during the hold, which ends at once for a request. Blocks only then. */
  void requireEnded() {
    if (held) {
      refresh();
    }
    if (held) {
      throw known
          ? RestoreHold.refusal()
          : new ApiException(
              ApiError.UNAVAILABLE, "this node has not reached the journal yet; try again");
    }
  }

  /** The problem of the hold. Blocks. */
  List<Finding> findings() {
    return hold.isHeld()
        ? List.of(
            Finding.of(
                ProblemCode.RESTORE_HELD,
                "fleet",
                "the journal was restored or has lost events, so schedules, webhooks, workers, API tokens and join tokens wait",
                "unless this is a rehearsal, repeat the revocations, removals of nodes, erasures and changes of secrets and schedules that were lost, and run '%s' as the owner of a member's fleet directory"
                    .formatted(RestoreHold.COMMAND)))
        : List.of();
  }
}
