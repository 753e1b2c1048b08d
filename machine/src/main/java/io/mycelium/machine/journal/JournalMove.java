package io.mycelium.machine.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.SharedRecords;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/**
 * The shared record by which a migration keeps nodes off the store that the journal leaves. A
 * member reads it after it has entered the cluster's record, and a migration reads that record
 * after it has written this one, so one of the two gives way.
 *
 * @param attempt new for each write, since a record must not return to an earlier text
 * @param to the new address; empty if the journal stays
 * @param by the node of the machine that copies
 * @param done whether the copy is complete, so that the fleet runs on it; PostgreSQL then refuses
 *     appends
 * @param head the store's last index when the copy began; -1 if the store was given up
 */
public record JournalMove(String attempt, String to, String by, boolean done, long head) {
  /** The kind of the records that keep nodes off a store. They are not copied. */
  static final String KIND = "journal";

  private static final String NAME = "move";
  private static final long NOT_COPIED = -1;
  private static final JournalMove NONE = new JournalMove("", "", "", false, 0);

  /** Stands in {@code by} for a journal that stays, but is held. */
  private static final String HOLD = "hold";

  /**
   * The stored text of that state, which must not change. Version 0.4.0 takes it for a store that
   * was given up, so its members halt and don't start. Since the text is not as {@link Json} writes
   * it, that version can't replace it, and PostgreSQL, which looks for {@code "done":true}, still
   * takes appends.
   */
  private static final String HELD =
      "{\"attempt\": \"%s\", \"done\": true, \"head\": -1, \"to\": \"a hold after a restore (upgrade this machine, or run 'mycelium journal end-hold' with a newer version, and ignore the rest of this message)\"}";

  /** Why no node may run on this store, if its journal is moving or has moved. */
  public static Optional<String> refusal(SharedRecords records) {
    JournalMove move = read(records);
    return move.to().isEmpty() ? Optional.empty() : Optional.of(move.refusal());
  }

  /** Why this store is outdated, if its journal has moved. */
  public static Optional<String> outdated(SharedRecords records) {
    return Optional.of(read(records)).filter(JournalMove::done).map(JournalMove::refusal);
  }

  /** Whether the fleet has gone to a store that is no copy of this one. */
  boolean givenUp() {
    return head == NOT_COPIED;
  }

  String refusal() {
    if (givenUp()) {
      return "this copy of the journal was given up for %s; if this machine has used it, run 'mycelium down' and 'mycelium journal accept-restore --journal %s', with the newest address if the journal has moved since"
          .formatted(to, JournalLocation.quoted(to));
    }
    if (done && to.equals(JournalMigration.EMBEDDED)) {
      return "the journal was moved from this address to the embedded journal of %s; if that was interrupted, repeat 'mycelium journal migrate' there. Other members can follow once it is in a database again"
          .formatted(by);
    }
    return done
        ? "the journal was moved from this address to %s; on this machine too, run 'mycelium down' and 'mycelium journal migrate --to %s'"
            .formatted(to, JournalLocation.quoted(to))
        : "%s is moving the journal to %s; if that was interrupted, repeat 'mycelium journal migrate' there, or call it off by giving --to the old address"
            .formatted(by, to);
  }

  static JournalMove read(SharedRecords records) {
    String text = records.get(KIND, NAME);
    if (text.isEmpty()) {
      return NONE;
    }
    JsonNode move =
        Json.readObject(text.getBytes(StandardCharsets.UTF_8), "the record of a migration");
    String attempt = move.path("attempt").asText();
    if (text.equals(HELD.formatted(attempt))) {
      return new JournalMove(attempt, "", HOLD, false, 0);
    }
    return new JournalMove(
        attempt,
        move.path("to").asText(),
        move.path("by").asText(),
        move.path("done").asBoolean(),
        move.path("head").asLong());
  }

  /**
   * Closes a store to version 0.4.0 while it has a {@link RestoreHold}, and opens it afterwards.
   */
  static void followHold(SharedRecords records) {
    // COMPAT(0.6): stop writing HELD. A stored one must still be read, and cleared with its hold.
    while (true) {
      JournalMove move = read(records);
      JournalMove next = new JournalMove(UUID.randomUUID().toString(), "", stay(records), false, 0);
      if (!move.to.isEmpty() || move.by.equals(next.by)) {
        return;
      }
      var _ = records.swap(KIND, NAME, move.text(), next.text());
    }
  }

  private static String stay(SharedRecords records) {
    return new RestoreHold(records).isHeld() ? HOLD : "";
  }

  private String text() {
    if (to.isEmpty() && by.equals(HOLD)) {
      return HELD.formatted(attempt);
    }
    return equals(NONE) ? "" : Json.write(this);
  }

  /** Stores the start of a migration in place of this state, and returns it. */
  JournalMove begin(SharedRecords records, String target, String machine, long lastIndex) {
    return change(records, target, machine, false, lastIndex);
  }

  /** Closes the store. */
  void finish(SharedRecords records) {
    var _ = change(records, to, by, true, head);
  }

  /** Closes the store in favour of one that may lack its events. */
  void giveUp(SharedRecords records, String kept) {
    var _ = change(records, kept, "", true, NOT_COPIED);
  }

  void callOff(SharedRecords records) {
    var _ = change(records, "", stay(records), false, 0);
  }

  private JournalMove change(
      SharedRecords records, String target, String machine, boolean verified, long lastIndex) {
    JournalMove next =
        new JournalMove(UUID.randomUUID().toString(), target, machine, verified, lastIndex);
    if (!records.swap(KIND, NAME, text(), next.text())) {
      throw new WardenException(
          "another machine has run 'journal migrate' meanwhile; run it on one machine at a time");
    }
    return next;
  }
}
