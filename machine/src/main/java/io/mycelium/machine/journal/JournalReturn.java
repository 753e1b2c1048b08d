package io.mycelium.machine.journal;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.SharedRecords;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Takes a fleet back to a store that a migration has left or begun to leave. Closes the copies, so
 * that no member runs on one of them beside the others.
 *
 * @param back the store that the fleet keeps
 * @param known a copy whose password the caller has
 */
public record JournalReturn(FleetDirectory fleet, JournalLocation back, JournalLocation known) {
  /**
   * Opens the store with these records again.
   *
   * @return a clause for each copy that may still be open, to be appended to a message
   */
  public String reopen(SharedRecords records) {
    JournalMove move = JournalMove.read(records);
    if (move.to().isEmpty()) {
      return "";
    }
    StringBuilder warnings = new StringBuilder();
    Set<String> seen = new HashSet<>(Set.of("", JournalMigration.EMBEDDED, back.toString()));
    Deque<String> copies = new ArrayDeque<>(List.of(known.toString(), move.to()));
    while (!copies.isEmpty()) {
      String copy = copies.remove();
      try {
        if (seen.add(copy)) {
          JournalSetup.refusing(() -> close(copy)).ifPresent(copies::add);
        }
      } catch (WardenException e) {
        warnings.append(
            "; %s could not be closed, so start no member on it (%s)"
                .formatted(copy, e.getMessage()));
      }
    }
    // INVARIANT: last and read anew, since a "copy" may be another address of this store.
    JournalMove.read(records).callOff(records);
    return warnings.toString();
  }

  /** Closes a complete copy, and returns the address to which the journal went from there. */
  private Optional<String> close(String address) {
    JournalLocation copy =
        address.equals(known.toString())
            ? known
            : JournalSetup.settings(fleet.root(), address, true);
    if (!JournalSetup.holdsJournalOf(fleet, copy)) {
      return Optional.empty();
    }
    try (RemoteStore store = JournalSetup.open(fleet.root(), copy)) {
      JournalMove onward = JournalMove.read(store.records());
      if (!onward.done()) {
        onward.giveUp(store.records(), back.toString());
      }
      return Optional.of(onward.to());
    }
  }
}
