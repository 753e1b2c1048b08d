package io.mycelium.machine.journal;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.persistence.SharedRecords;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * The hold of a journal that has lost events. Its schedules, webhooks, workers and tokens may have
 * been removed by those events, or may still be in use in the original fleet, so they wait until
 * the owner of a fleet directory ends the hold. It is a shared record, and so binds all members.
 * Calls block.
 *
 * <p>Older versions don't know that record. {@link JournalMove#followHold} keeps them off a held
 * database, and {@link FleetDirectory#markHeld} off a held embedded journal.
 */
public record RestoreHold(SharedRecords records) {
  /** The command that ends a hold. */
  public static final String COMMAND = "mycelium journal end-hold";

  /** The clause with which a command says that it has left the fleet held. */
  public static final String NOTICE =
      "; schedules, webhooks, workers and tokens wait until you run '%s'".formatted(COMMAND);

  static final String KIND = "restore";

  private static final String NAME = "hold";
  private static final String HELD = "held ";

  /** Begins the hold, or renews it. */
  public void begin() {
    // A record must not return to an earlier text.
    String text = HELD + InstantSource.system().instant() + " " + UUID.randomUUID();
    var _ = change(_ -> text);
  }

  /** Ends the hold; false if there was none. */
  public boolean end() {
    return change(before -> before.replace(HELD, "ended "));
  }

  public boolean isHeld() {
    return records.get(KIND, NAME).startsWith(HELD);
  }

  /** When the last hold began, even if it has ended since. */
  Optional<Instant> began() {
    return Optional.of(records.get(KIND, NAME).split(" ", -1))
        .filter(words -> words.length > 2)
        .map(words -> Instant.parse(words[1]));
  }

  private boolean change(UnaryOperator<String> change) {
    while (true) {
      String before = records.get(KIND, NAME);
      String next = change.apply(before);
      if (next.equals(before) || records.swap(KIND, NAME, before, next)) {
        // Also without a change, so that a repeated command completes an interrupted one.
        JournalMove.followHold(records);
        return !next.equals(before);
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
