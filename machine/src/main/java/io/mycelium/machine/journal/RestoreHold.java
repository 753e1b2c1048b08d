package io.mycelium.machine.journal;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.persistence.SharedRecords;
import java.nio.file.Path;
import java.util.UUID;

/**
 * The hold of a journal that has lost events. Its schedules, webhooks and tokens may have been
 * removed by those events, or may still be in use in the original fleet, so they wait until the
 * owner of a fleet directory ends the hold. It is a shared record, and so binds all members. Calls
 * block.
 */
public record RestoreHold(SharedRecords records) {
  /** The command that ends a hold. */
  public static final String COMMAND = "mycelium journal end-hold";

  /** The clause with which a command says that it has left the fleet held. */
  public static final String NOTICE =
      "; schedules, webhooks and tokens wait until you run '%s'".formatted(COMMAND);

  static final String KIND = "restore";

  private static final String NAME = "hold";
  private static final String HELD = "held ";

  /** Begins the hold. */
  public void begin() {
    var _ = change(true);
  }

  /** Ends the hold; false if there was none. */
  public boolean end() {
    return change(false);
  }

  public boolean isHeld() {
    return records.get(KIND, NAME).startsWith(HELD);
  }

  private boolean change(boolean held) {
    while (true) {
      String before = records.get(KIND, NAME);
      if (before.startsWith(HELD) == held) {
        return false;
      }
      // A record must not return to an earlier text.
      if (records.swap(KIND, NAME, before, (held ? HELD : "ended ") + UUID.randomUUID())) {
        return true;
      }
    }
  }

  /** The file by which nodes tell their machine's commands to use the machine's own token. */
  public static Path marker(FleetDirectory fleet) {
    return fleet.root().resolve("restore.held");
  }

  /** The answer to a token during the hold. */
  public static ApiException refusal() {
    return new ApiException(
        ApiError.FORBIDDEN,
        "the fleet was restored, and accepts no token until the owner of a member's fleet directory runs '%s'; before that, repeat the lost revocations there with --data DIR and without MYCELIUM_TOKEN"
            .formatted(COMMAND));
  }
}
