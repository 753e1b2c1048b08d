package io.mycelium.cli.fleet;

import io.mycelium.cli.journal.AcceptRestoreCommand;
import io.mycelium.cli.journal.StoppedNodes;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetLock;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.join.PortProbe;
import io.mycelium.machine.join.Roster;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.JournalMigration;
import io.mycelium.machine.journal.JournalMove;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.machine.warden.OrphanNodes;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.JournalUnavailableException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Prepares the start of a machine with an advertised address. */
final class MachineStart {
  private MachineStart() {}

  /** Refuses addresses that the machine's nodes can't listen on. */
  static void requireFree(Machine machine, Path data) {
    // Nodes that outlived their warden hold their ports.
    if (OrphanNodes.of(data).nodes().isEmpty()) {
      int nodes = FleetDirectory.open(data).map(fleet -> fleet.nodeNames().size()).orElse(1);
      for (int index = 0; index < Math.max(1, nodes); index++) {
        PortProbe.requireFree(NodeAddress.of(machine, data, index));
      }
    }
  }

  /**
   * Refuses a machine of a fleet on a database that was restored with an embedded journal. It would
   * run beside the other members, as a second fleet with the same keys.
   */
  static void requireOwnJournal(Path data, @Nullable String journal) {
    if (journal == null
        && JournalSetup.current(data).isEmpty()
        && Machine.of(data).filter(last -> !last.embedded()).isPresent()) {
      throw new RefusedException(
          "this machine last ran on PostgreSQL or Cassandra, and has the embedded H2 journal now; move the journal with 'mycelium journal migrate --to ADDRESS', keep it with '--to embedded' if this was the only member, or return a restored machine to its running fleet with 'mycelium restore FILE --journal ADDRESS' into a new directory");
    }
  }

  /** Stores the address of a member, and founds its fleet if there is none. */
  static void store(Machine machine, Path data) {
    if (FleetDirectory.open(data).isEmpty()) {
      try (FleetLock _ = FleetLock.take(data)) {
        var _ = FleetDirectory.openOrFound(data, InstantSource.system(), new SecureRandom());
      }
    }
    machine.withEmbedded(JournalSetup.current(data).isEmpty()).write(data);
  }

  /**
   * Updates the connection file of a member without contacting the store, which may start later.
   *
   * @param journal null for the address of the last start
   * @return false if the address is a new one, which must be checked
   */
  static boolean keepsJournal(Path data, @Nullable String journal) {
    Optional<JournalLocation> current = JournalSetup.current(data);
    if (current.isEmpty()) {
      return false;
    }
    JournalLocation now =
        JournalSetup.settings(data, journal == null ? current.get().toString() : journal);
    if (!now.isAt(current.get())) {
      return false;
    }
    now.write(FleetStore.connectionFile(FleetDirectory.open(data).orElseThrow()));
    return true;
  }

  /**
   * Switches to an address to which the journal was migrated, or restored after a loss, and says
   * so.
   */
  static Optional<String> follow(Path data, String journal) {
    if (!movesToRestored(data, journal)) {
      return Optional.empty();
    }
    if (JournalMigration.hasLeft(data)) {
      return Optional.of(JournalMigration.run(data, journal, _ -> {}));
    }
    JournalLocation current = JournalSetup.current(data).orElseThrow();
    if (answersWithJournal(data, current)) {
      String copy = JournalLocation.quoted(JournalSetup.settings(data, journal));
      throw new RefusedException(
          "%s is a restored copy, and %s still has this fleet's journal; start without --journal, or give up the later events with 'mycelium journal accept-restore --journal %s'"
              .formatted(copy, current, copy));
    }
    return Optional.of(
        StoppedNodes.during(data, () -> AcceptRestoreCommand.accept(data, journal, false)));
  }

  private static boolean answersWithJournal(Path data, JournalLocation store) {
    try {
      return JournalSetup.holdsJournalOf(FleetDirectory.open(data).orElseThrow(), store);
    } catch (WardenException gone) {
      return false;
    }
  }

  /** Whether an address is a new one, and has a copy of this fleet's journal. */
  private static boolean movesToRestored(Path data, String journal) {
    Optional<JournalLocation> current = JournalSetup.current(data);
    if (current.isEmpty() || Machine.of(data).isEmpty()) {
      return false;
    }
    FleetDirectory fleet = FleetDirectory.open(data).orElseThrow();
    JournalLocation next = JournalSetup.settings(data, journal);
    if (next.isAt(current.get()) || !JournalSetup.holdsJournalOf(fleet, next)) {
      return false;
    }
    try (JournalStore store = JournalSetup.open(data, next)) {
      Roster roster = new Roster(store.records(), _ -> false);
      return JournalMove.refusal(store.records()).isEmpty()
          && fleet.nodeNames().stream()
              .anyMatch(name -> roster.hasForgotten(name, FleetMember.readCopy(fleet.node(name))));
    } catch (JournalUnavailableException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }
}
