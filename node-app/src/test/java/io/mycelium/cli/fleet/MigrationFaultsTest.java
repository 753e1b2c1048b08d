package io.mycelium.cli.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Openness;
import io.mycelium.actors.event.Payload;
import io.mycelium.cli.journal.AcceptRestoreCommand;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.machine.join.Roster;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.JournalMigration;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.journal.JournalStart;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.h2.server.JournalFiles;
import io.mycelium.persistence.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Migrations that are interrupted, or that other members miss, on a real PostgreSQL. */
@Tag("postgresql")
final class MigrationFaultsTest {
  private final PostgresServer postgres = PostgresServer.shared();
  private final String first = postgres.newAddress();
  private final String second = postgres.newAddress();
  private final Path root;
  private final FleetDirectory fleet;

  MigrationFaultsTest(@TempDir Path temp) {
    root = temp.resolve("fleet");
    fleet = FleetDirectory.openOrFound(root, InstantSource.system(), new SecureRandom());
    fleet.admit("node-1", InstantSource.system(), new SecureRandom());
  }

  private String migrate(String address) {
    return JournalMigration.run(root, address, _ -> {});
  }

  private String migrate(String address, Runnable beforeTheSwitch) {
    return JournalMigration.run(
        root,
        address,
        progress -> {
          if (progress.startsWith("switching")) {
            beforeTheSwitch.run();
          }
        });
  }

  private void crashBeforeTheSwitchTo(String address) {
    Runnable crash =
        () -> {
          throw new LinkageError("crashed");
        };
    assertThatThrownBy(() -> migrate(address, crash)).hasMessage("crashed");
  }

  private static void write(JournalStore store, String name) {
    Envelope envelope =
        Audited.empty("Test|" + name, "")
            .seal(
                new Payload("test.noted", 1, new byte[0]),
                new HybridTime(1, 0),
                1,
                Cause.of("test", "note"));
    NewEvent event = NewEvent.sealed(envelope, new AuditSerializer().manifest(envelope));
    store.events().append(List.of(event), Openness.OPENED).join();
  }

  private static void write(String address, String name) {
    try (JournalStore store = PostgresServer.open(address)) {
      write(store, name);
    }
  }

  private List<String> ids() {
    try (FleetStore store = FleetStore.open(root)) {
      return store.reader().persistenceIds("", "", 10);
    }
  }

  private void assertUses(String address) {
    assertThat(JournalSetup.current(root)).contains(PostgresServer.settings(address));
  }

  /** Makes this directory that of a member which has missed the migration. */
  private void stayAt(String address) {
    PostgresServer.settings(address).write(FleetStore.connectionFile(fleet));
  }

  private static FleetMember member(String name, String id) {
    return new FleetMember(name, id, "", "", false, false);
  }

  @Test
  void fromEmbedded_crashedInTheLastStep_goesOn_alsoAfterTheFleetHasRun() {
    crashBeforeTheSwitchTo(first);
    try (FleetStore store = FleetStore.open(root)) {
      write(store, "meanwhile");
    }

    assertThat(migrate(first)).contains("verified");

    assertUses(first);
    assertThat(ids()).containsExactly("Test|meanwhile");
    assertThat(JournalFiles.exist(fleet.journal())).isFalse();
  }

  @Test
  void fromEmbedded_crashedInTheLastStep_leavesACopyAloneThatWasUsed() {
    crashBeforeTheSwitchTo(first);
    write(first, "elsewhere");

    assertThatThrownBy(() -> migrate(first)).hasMessageContaining("choose an empty schema");
  }

  @Test
  void writeOfACutOffMember_beforeTheStoreIsClosed_callsTheMigrationOff() {
    migrate(first);
    assertThatThrownBy(() -> migrate(second, () -> write(first, "late")))
        .hasMessageContaining("the fleet keeps it");

    String third = postgres.newAddress();
    crashBeforeTheSwitchTo(third);
    write(first, "later");
    assertThatThrownBy(() -> migrate(third)).hasMessageContaining("the fleet keeps it");

    JournalStart.prepare(root, null, () -> {});
    assertUses(first);
    assertThat(ids()).containsExactly("Test|late", "Test|later");
  }

  @Test
  void closedStore_refusesAppends_untilItIsReopenedOnAnyMember() {
    migrate(first);
    crashBeforeTheSwitchTo(second);
    assertThat(migrate(second)).contains("now uses");
    stayAt(first);

    assertThatThrownBy(() -> write(first, "late")).hasMessageContaining("a migration has left it");
    assertThatThrownBy(() -> AcceptRestoreCommand.accept(root, first, false))
        .hasMessageContainingAll("was moved", "--reopen");

    assertThat(AcceptRestoreCommand.accept(root, null, true)).contains("accepts");
    JournalStart.prepare(root, null, () -> {});
    write(first, "back");
  }

  @Test
  void toEmbedded_seesAMemberThatHasNotStartedSinceEarlierMigrations() throws IOException {
    String id = "b".repeat(64);
    migrate(first);
    try (FleetStore store = FleetStore.open(root)) {
      new Roster(store.records(), _ -> false).register(member("node-2", id));
    }
    migrate(second);
    migrate(postgres.newAddress());

    assertThatThrownBy(() -> migrate("embedded")).hasMessageContaining("node-2 (" + id);

    RevokedNodes.install(fleet.revoked(), Map.of(id, "removed"));
    assertThat(migrate("embedded")).contains("verified");
  }

  @Test
  void up_withTheNewAddress_followsAMigration_andTakesItForNoRestore() {
    migrate(first);
    migrate(second);
    stayAt(first);
    new Machine("127.0.0.1", "", "", "").write(root);
    Path node = fleet.node("node-1");
    FleetMember.writeCopy(node, List.of(member("node-1", fleet.identity("node-1").nodeId())));

    assertThat(MachineStart.follow(root, first)).isEmpty();
    assertThat(MachineStart.follow(root, second).orElseThrow()).contains("now uses");

    assertUses(second);
    assertThat(FleetMember.readCopy(node)).isEmpty();
    assertThat(node.resolve("before-restore")).doesNotExist();
    assertThat(MachineStart.follow(root, first)).isEmpty();
  }
}
