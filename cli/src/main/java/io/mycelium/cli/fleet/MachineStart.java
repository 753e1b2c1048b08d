package io.mycelium.cli.fleet;

import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetLock;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.join.PortProbe;
import io.mycelium.machine.join.Roster;
import io.mycelium.machine.journal.CassandraSetup;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.machine.warden.OrphanNodes;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.cassandra.CassandraSettings;
import io.mycelium.persistence.cassandra.CassandraStore;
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
   * Refuses a machine of a fleet on Cassandra that was restored with an embedded journal. It would
   * run beside the other members, as a second fleet with the same keys.
   */
  static void requireOwnJournal(Path data, @Nullable String journal) {
    if (journal == null
        && CassandraSetup.current(data).isEmpty()
        && Machine.of(data).filter(last -> !last.embedded()).isPresent()) {
      throw new RefusedException(
          "this machine last ran on Cassandra, and has the embedded H2 journal now; move the journal with 'mycelium journal migrate --to cassandra://HOST/KEYSPACE', or return a restored machine to its running fleet with 'mycelium restore FILE --journal cassandra://HOST/KEYSPACE' into a new directory");
    }
  }

  /** Stores the address of a member, and founds its fleet if there is none. */
  static void store(Machine machine, Path data) {
    if (FleetDirectory.open(data).isEmpty()) {
      try (FleetLock _ = FleetLock.take(data)) {
        var _ = FleetDirectory.openOrFound(data, InstantSource.system(), new SecureRandom());
      }
    }
    machine.withEmbedded(CassandraSetup.current(data).isEmpty()).write(data);
  }

  /**
   * Updates the connection file of a member without contacting Cassandra, which may start later.
   *
   * @param journal null for the address of the last start
   * @return false if the address is a new one, which must be checked
   */
  static boolean keepsJournal(Path data, @Nullable String journal) {
    Optional<CassandraSettings> current = CassandraSetup.current(data);
    if (current.isEmpty()) {
      return false;
    }
    CassandraSettings now =
        CassandraSetup.settings(
            data, journal == null ? current.get().address().toString() : journal);
    if (!now.address().equals(current.get().address())) {
      return false;
    }
    now.write(FleetStore.connectionFile(FleetDirectory.open(data).orElseThrow()));
    return true;
  }

  /** Whether an address is a new one, and has this fleet's journal from a restore. */
  static boolean movesToRestored(Path data, String journal) {
    Optional<CassandraSettings> current = CassandraSetup.current(data);
    if (current.isEmpty() || Machine.of(data).isEmpty()) {
      return false;
    }
    FleetDirectory fleet = FleetDirectory.open(data).orElseThrow();
    CassandraSettings next = CassandraSetup.settings(data, journal);
    if (next.address().equals(current.get().address())
        || !CassandraSetup.holdsJournalOf(fleet, next)) {
      return false;
    }
    try (CassandraStore store =
        new CassandraStore(next, JournalSettings.defaults(FleetStore.connectionFile(fleet)))) {
      Roster roster = new Roster(store.records(), _ -> false);
      return fleet.nodeNames().stream()
          .anyMatch(name -> roster.hasForgotten(name, FleetMember.readCopy(fleet.node(name))));
    } catch (JournalUnavailableException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }
}
