package io.mycelium.machine.journal;

import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.persistence.SharedRecords;
import java.util.Optional;

/**
 * The shared record by which a member that misses an event stops the others, which may not have
 * seen it. They would else store events that the server with the lost ones lacks. PostgreSQL
 * refuses appends while the record exists.
 */
public final class JournalLoss {
  private static final String NAME = "loss";

  private JournalLoss() {}

  /** Records that the store lacks the event with this index, unless a loss is recorded already. */
  public static void announce(SharedRecords records, long index) {
    var _ = records.swap(JournalMove.KIND, NAME, "", Long.toString(index));
  }

  /** Why no node may run on this store, if a loss is recorded. */
  public static Optional<String> refusal(SharedRecords records) {
    return Optional.of(records.get(JournalMove.KIND, NAME))
        .filter(index -> !index.isEmpty())
        .map(index -> describe(index, "another member"));
  }

  /**
   * Whether the store that a machine accepts has lost events by itself. One that was filled from a
   * backup or by a migration lists no member until that has started on it.
   */
  public static boolean isRolledBack(FleetDirectory machine, SharedRecords records) {
    return refusal(records).isPresent()
        || (JournalSetup.hasRun(machine)
            && RecordCopies.listsMember(records, machine.nodeIds().values()));
  }

  /** Lets nodes run on this store again, unless they have seen a lost event themselves. */
  public static void accept(SharedRecords records) {
    String index = records.get(JournalMove.KIND, NAME);
    if (!index.isEmpty()) {
      var _ = records.swap(JournalMove.KIND, NAME, index, "");
    }
  }

  /** The loss of an event that {@code witness} has seen, with its remedies. */
  public static String describe(String index, String witness) {
    return ("the journal has lost event %s, which %s has seen: a standby that lacked it was promoted, or the database was restored;"
            + " go on without it after 'mycelium journal accept-restore' on this machine, or, unless other members have written on since, put the server that has it back and start the node")
        .formatted(index, witness);
  }
}
