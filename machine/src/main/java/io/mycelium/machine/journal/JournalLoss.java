package io.mycelium.machine.journal;

import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.RollbackGuard;
import io.mycelium.persistence.SharedRecords;
import io.mycelium.persistence.StoredRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shared record by which a member that misses an event stops the others, which may not have
 * seen it. They would else store events that the server with the lost ones lacks. PostgreSQL
 * refuses appends while the record exists.
 */
public final class JournalLoss {
  private static final String NAME = "loss";
  private static final Pattern SEEN = Pattern.compile("(\\d{1,18}) ((?:\\p{XDigit}{64})?)");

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

  /** The newest event that a node has seen. Its file is not forced to disk, so it may be empty. */
  public static RollbackGuard.Mark seen(Path file) {
    try {
      Matcher line = SEEN.matcher(Files.readString(file));
      return line.lookingAt()
          ? new RollbackGuard.Mark(Long.parseLong(line.group(1)), line.group(2))
          : RollbackGuard.Mark.START;
    } catch (IOException none) {
      return RollbackGuard.Mark.START;
    }
  }

  /**
   * Whether the store that a machine accepts has lost events for which it was never held. A hold
   * covers the events that were seen before it began: had they been lost later, its record would be
   * lost too. Without a guard, a store counts as rolled back if a node of the machine has run since
   * then. No clock decides this: the nodes record the holds that they have seen.
   *
   * @param guard the store's, if it can tell whether it has an event
   */
  public static boolean isRolledBack(
      FleetDirectory machine, SharedRecords records, @Nullable RollbackGuard guard) {
    RollbackGuard.Mark newest =
        machine.nodeNames().stream()
            .map(name -> new NodeFolders(machine.node(name)).seenEvent())
            .map(JournalLoss::seen)
            .max(Comparator.comparingLong(RollbackGuard.Mark::index))
            .orElse(RollbackGuard.Mark.START);
    if (refusal(records).isPresent()) {
      return true;
    }
    if (new RestoreHold(records).read().isNewTo(machine)) {
      return false;
    }
    if (guard == null || newest.equals(RollbackGuard.Mark.START)) {
      return JournalSetup.hasRun(machine);
    }
    guard.demand(newest);
    return !guard.advance();
  }

  /** Holds a store that lacks the last event of a restored directory's journal; true if so. */
  public static boolean holdIfOlder(FleetDirectory restored, JournalLocation location) {
    return JournalSetup.refusing(
        () -> {
          try (FleetStore backup = FleetStore.open(restored.root());
              RemoteStore store = JournalSetup.open(restored.root(), location)) {
            long last = backup.reader().lastIndex();
            // Sealing and archiving may have removed the event from either.
            List<StoredRow> both =
                Stream.of(backup.reader(), store.reader())
                    .flatMap(journal -> journal.eventsAfter(Math.max(0, last - 1), 1).stream())
                    .filter(row -> row.ordering() == last)
                    .distinct()
                    .toList();
            boolean older = store.head() < last || both.size() > 1;
            if (older) {
              new RestoreHold(store.records()).begin();
            }
            return older;
          }
        });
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
