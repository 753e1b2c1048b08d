package io.mycelium.cli.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Payload;
import io.mycelium.cli.journal.AcceptRestoreCommand;
import io.mycelium.distribution.SparePorts;
import io.mycelium.machine.backup.FleetBackup;
import io.mycelium.machine.backup.FleetRestore;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.machine.join.Roster;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.JournalLoss;
import io.mycelium.machine.journal.JournalMigration;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.journal.JournalStart;
import io.mycelium.machine.journal.RestoreHold;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.RollbackGuard;
import io.mycelium.persistence.h2.server.JournalFiles;
import io.mycelium.persistence.postgres.PostgresServer;
import io.mycelium.runtime.event.Openness;
import java.io.IOException;
import java.nio.file.Files;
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

  private void assertGivenUp(String address) {
    assertThatThrownBy(() -> write(address, "split")).hasMessageContaining("a migration has left");
    assertThatThrownBy(() -> JournalStart.prepare(root, address, () -> {}))
        .hasMessageContainingAll("given up", "accept-restore");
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

    assertGivenUp(second);
    assertGivenUp(third);
    JournalStart.prepare(root, null, () -> {});
    assertUses(first);
    assertThat(ids()).containsExactly("Test|late", "Test|later");
  }

  private static boolean isHeld(String address) {
    try (JournalStore store = PostgresServer.open(address)) {
      return new RestoreHold(store.records()).isHeld();
    }
  }

  @Test
  void acceptedStore_isHeld_onlyIfItLacksTheEventThatANodeHasSeen() throws IOException {
    fleet.admit("node-1", InstantSource.system(), new SecureRandom());
    migrate(first);
    write(first, "kept");
    Path seen = fleet.node("node-1").resolve("journal.seen");

    try (JournalStore store = PostgresServer.open(first)) {
      RollbackGuard guard = store.guard().orElseThrow();
      assertThat(guard.advance()).isTrue();
      Files.writeString(seen, guard.mark().index() + " " + guard.mark().digest());
    }
    var _ = AcceptRestoreCommand.accept(root, null, false);
    assertThat(isHeld(first)).isFalse();

    Files.writeString(seen, "99 ");
    assertThat(AcceptRestoreCommand.accept(root, null, false)).contains(RestoreHold.COMMAND);
    assertThat(isHeld(first)).isTrue();
  }

  @Test
  void heldJournal_takesAppends_andStaysClosedToOlderVersionsThroughMigrations() {
    try (FleetStore store = FleetStore.open(root)) {
      new RestoreHold(store.records()).begin();
    }
    fleet.markHeld(true);

    migrate(first);
    write(first, "held");
    assertThat(root.resolve("fleet.json")).content().contains("\"layout\":1,");
    try (JournalStore store = PostgresServer.open(first)) {
      assertThat(store.records().get("journal", "move")).contains(RestoreHold.COMMAND);
    }

    migrate("embedded");
    assertThat(root.resolve("fleet.json")).content().contains("\"layout\":1001,");
  }

  @Test
  void storeThatIsOlderThanARestoredBackup_isHeld(@TempDir Path elsewhere) {
    migrate(first);
    write(first, "early");
    migrate(second);
    write(second, "revocation");
    Path backup = elsewhere.resolve("backup");
    FleetBackup.ofStopped(root, backup, _ -> {});
    FleetRestore.into(backup, elsewhere.resolve("fleet"), _ -> {});
    FleetDirectory restored = FleetDirectory.open(elsewhere.resolve("fleet")).orElseThrow();

    assertThat(JournalLoss.holdIfOlder(restored, PostgresServer.settings(second))).isFalse();
    assertThat(JournalLoss.holdIfOlder(restored, PostgresServer.settings(first))).isTrue();
    assertThat(isHeld(first)).isTrue();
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
  void reopen_closesAllSuccessors_andTheirMembersCanFollow() {
    String third = postgres.newAddress();
    List.of(first, second, third).forEach(this::migrate);
    write(third, "newest");
    stayAt(first);

    assertThat(AcceptRestoreCommand.accept(root, null, true)).contains("each other member");

    assertGivenUp(third);
    stayAt(third);
    assertThatThrownBy(() -> migrate(first)).hasMessageContaining("accept-restore");
    assertThat(AcceptRestoreCommand.accept(root, first, false)).contains("accepts");
    write(first, "back");

    assertThat(AcceptRestoreCommand.accept(root, third, true)).contains("accepts");
    assertGivenUp(first);
    assertThat(ids()).containsExactly("Test|newest");
  }

  @Test
  void reopen_whileTheSuccessorIsAway_namesIt() {
    migrate(first);
    migrate(second);
    stayAt("postgresql://fleet:secret@127.0.0.1:%d/away".formatted(SparePorts.next()));

    assertThat(AcceptRestoreCommand.accept(root, first, true))
        .contains("/away could not be closed")
        .doesNotContain("secret");
    write(first, "back");
  }

  @Test
  void copy_ofAMigrationThatIsCalledOff_isClosed_alsoToAMemberThatFollowsALaterOne() {
    migrate(first);
    crashBeforeTheSwitchTo(second);

    assertThat(migrate(first)).contains("already");

    assertGivenUp(second);
    migrate(postgres.newAddress());
    stayAt(first);
    assertThatThrownBy(() -> migrate(second)).hasMessageContaining("an older journal");
  }

  @Test
  void migration_ofAStoreThatHasLostAnEvent_waitsUntilThatIsAccepted() {
    migrate(first);
    try (JournalStore store = PostgresServer.open(first)) {
      JournalLoss.announce(store.records(), 7);
    }

    assertThatThrownBy(() -> migrate(second)).hasMessageContaining("has lost event 7");
    assertThatThrownBy(() -> migrate("embedded")).hasMessageContaining("has lost event 7");

    assertThat(AcceptRestoreCommand.accept(root, null, false)).contains("accepts");
    assertThat(migrate(second)).contains("verified");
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
    FleetMember.writeCopy(node, List.of(self()));

    assertThat(MachineStart.follow(root, first)).isEmpty();
    assertThat(MachineStart.follow(root, second).orElseThrow()).contains("now uses");

    assertUses(second);
    assertThat(FleetMember.readCopy(node)).isEmpty();
    assertThat(node.resolve("before-restore")).doesNotExist();
    assertThat(MachineStart.follow(root, first)).isEmpty();
  }

  /** A restore drill leaves such a copy: complete, open, and without members. */
  private void runOnFirstBesideACopyInSecond() {
    crashBeforeTheSwitchTo(second);
    migrate(first);
    new Machine("127.0.0.1", "", "", "").write(root);
    FleetMember.writeCopy(fleet.node("node-1"), List.of(self()));
  }

  private FleetMember self() {
    return member("node-1", fleet.identity("node-1").nodeId());
  }

  @Test
  void up_withARestoredCopy_takesItOnlyIfTheJournalIsGone() {
    runOnFirstBesideACopyInSecond();

    assertThatThrownBy(() -> MachineStart.follow(root, second))
        .hasMessageContainingAll("still has", "accept-restore");
    assertUses(first);

    stayAt(postgres.newAddress());
    assertThat(MachineStart.follow(root, second).orElseThrow()).contains("accepts");
  }

  @Test
  void refusals_nameTheWayBack_andTheWayOnFromADeletedStore() {
    migrate(first);
    migrate(second);
    assertThatThrownBy(() -> migrate(first)).hasMessageContaining("--reopen");

    stayAt(postgres.newAddress());
    assertThatThrownBy(() -> migrate(second)).hasMessageContaining("accept-restore --journal");
    assertThat(AcceptRestoreCommand.accept(root, second, false)).contains("accepts");
  }

  @Test
  void toEmbedded_afterARestoreWithoutADatabase_letsTheOnlyMemberStart() throws IOException {
    new Machine("127.0.0.1", "", "", "").write(root);
    assertThatThrownBy(() -> migrate("embedded")).hasMessageContaining("--to ADDRESS");
    String other = "b".repeat(64);
    try (FleetStore store = FleetStore.open(root)) {
      store.records().addAll("earlier-member", Map.of(self().id(), "node-1", other, "node-2"));
    }
    assertThatThrownBy(() -> migrate("embedded")).hasMessageContaining("--to ADDRESS");
    RevokedNodes.install(fleet.revoked(), Map.of(other, "removed"));
    assertThatThrownBy(() -> MachineStart.requireOwnJournal(root, null))
        .hasMessageContaining("--to embedded");

    assertThat(migrate("embedded")).contains("now uses");

    MachineStart.requireOwnJournal(root, null);
  }
}
