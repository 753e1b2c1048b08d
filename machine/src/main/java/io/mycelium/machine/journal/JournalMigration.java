package io.mycelium.machine.journal;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetLock;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.persistence.JournalCopies;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.audit.ChainVerifier;
import io.mycelium.persistence.cassandra.CassandraImport;
import io.mycelium.persistence.cassandra.CassandraSettings;
import io.mycelium.persistence.cassandra.CassandraStore;
import io.mycelium.persistence.cassandra.Keyspace;
import io.mycelium.persistence.h2.server.JournalFiles;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Moves the embedded journal of a stopped fleet to Cassandra. The fleet is switched over only after
 * the copy is verified; until then it can start on its embedded journal, and a second run resumes.
 */
public final class JournalMigration {
  private static final int PAGE = 500;

  private final FleetDirectory fleet;
  private final CassandraSettings settings;
  private final Consumer<String> progress;
  private long events;
  private long entities;

  private JournalMigration(
      FleetDirectory fleet, CassandraSettings settings, Consumer<String> progress) {
    this.fleet = fleet;
    this.settings = settings;
    this.progress = progress;
  }

  /** Migrates the fleet in a directory; returns a description of the moved data. */
  public static String run(Path root, String address, Consumer<String> progress) {
    return run(root, CassandraSetup.settings(root, address), progress);
  }

  /** Migrates the fleet with the settings of any directory. */
  public static String run(Path root, CassandraSettings settings, Consumer<String> progress) {
    FleetDirectory fleet =
        FleetDirectory.open(root)
            .orElseThrow(() -> new WardenException("there is no fleet in " + root));
    fleet.requireMember("journal");
    try (FleetLock _ = FleetLock.take(root)) {
      Optional<CassandraSettings> current = CassandraSetup.current(root);
      if (current.isEmpty()) {
        return CassandraSetup.refusing(new JournalMigration(fleet, settings, progress)::migrate);
      }
      if (!current.get().address().equals(settings.address())) {
        throw new WardenException(
            "the journal is at %s already; to move it again, use 'backup' and 'restore --journal'"
                .formatted(current.get()));
      }
      return "the journal is at %s already".formatted(settings);
    }
  }

  private String migrate() {
    try (Keyspace keyspace = new Keyspace(settings)) {
      Optional<Keyspace.Owner> owner = keyspace.inspect();
      if (owner.equals(Optional.of(new Keyspace.Owner(fleet.fleet(), true)))) {
        throw new WardenException(
            "%s holds this fleet's journal already; choose an empty keyspace, or return a machine to that journal with 'mycelium restore FILE --journal %s' into a new directory"
                .formatted(settings, settings));
      }
      if (owner.filter(known -> !known.fleet().equals(fleet.fleet())).isPresent()) {
        throw new WardenException(
            "%s holds a journal of fleet %s; choose an empty keyspace"
                .formatted(settings, owner.get().fleet()));
      }
      progress.accept("creating the tables");
      var _ = keyspace.createTables();
      keyspace.claim(new Keyspace.Owner(fleet.fleet(), false));
      copy();
      // The keyspace lists no member yet, which a node with its old roster takes for a restore.
      fleet.nodeNames().forEach(name -> FleetMember.writeCopy(fleet.node(name), List.of()));
      // INVARIANT: before the switch, so that no fleet runs on a keyspace that counts as
      // unfinished.
      keyspace.claim(new Keyspace.Owner(fleet.fleet(), true));
      settings.write(FleetStore.connectionFile(fleet));
      Path kept = JournalFiles.retire(fleet.journal());
      return "moved %d events of %d entities to %s and verified them; %s is no longer used"
          .formatted(events, entities, settings, kept);
    }
  }

  private void copy() {
    try (JournalServer server = JournalServer.start(fleet.journal(), 0);
        JournalStore source = JournalStores.open(server.connectionFile());
        CassandraStore target =
            new CassandraStore(settings, JournalSettings.defaults(server.connectionFile()))) {
      new CassandraImport(source, target, progress).run(JournalFiles.lastIndex(fleet.journal()));
      progress.accept("copying the workers and join tokens");
      RecordCopies.copy(source.records(), target.records());
      compareFeeds(source.reader(), target.reader());
      ChainVerifier verifier = new ChainVerifier(target.reader());
      JournalCopies.forEachId(
          after -> source.reader().persistenceIds("", after, PAGE), id -> verify(verifier, id));
    }
  }

  private void compareFeeds(JournalReader source, JournalReader target) {
    long after = 0;
    List<StoredRow> page;
    do {
      page = source.eventsAfter(after, PAGE);
      if (!page.equals(target.eventsAfter(after, PAGE))) {
        throw new WardenException(
            ("%s differs from the embedded journal after index %d, and the fleet keeps the latter;"
                    + " migrate again into an empty keyspace")
                .formatted(settings, after));
      }
      after = page.isEmpty() ? after : page.getLast().ordering();
      events += page.size();
      progress.accept("compared %d events".formatted(events));
    } while (!page.isEmpty());
  }

  private void verify(ChainVerifier verifier, String id) {
    if (verifier.verify(id) instanceof ChainVerifier.Verdict.Broken broken) {
      throw new WardenException(
          ("the hash chain of %s is broken at event %d (%s), and the fleet keeps its embedded"
                  + " journal; restore a backup, and migrate that")
              .formatted(id, broken.sequenceNr(), broken.reason()));
    }
    progress.accept("verified the chains of %d entities".formatted(++entities));
  }
}
