package io.mycelium.audit.proof;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.StoredRow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every kind of tampering is found, in a store and in an export of it. The log has the tasks a, b
 * and c of three events each, and a checkpoint after a and after c.
 */
abstract class TamperContract {
  /** An empty store. */
  abstract JournalStore emptyStore();

  /** Changes that store. */
  abstract Tampering tampering();

  /** A change, with the event that a store names, and the one that an export can name. */
  enum Change {
    FLIPPED_BYTE("b#2", "b#2", (log, in) -> in.overwrite(flipped(log.rows("b").get(1)))),
    FLIPPED_LAST_EVENT("c#3", "c#3", (log, in) -> in.overwrite(flipped(log.rows("c").get(2)))),
    DROPPED_EVENT("b#2", "b#2", (log, in) -> in.delete(log.rows("b").get(1))),
    SWAPPED_EVENTS("b#2", "b#2", (log, in) -> swap(in, log.rows("b").subList(1, 3))),
    CUT_TAIL("c#2", "c#3", (log, in) -> log.rows("c").subList(1, 3).forEach(in::delete)),
    FORK("c#2", "b#1", (log, in) -> rewrite(in, log.rows("c"), 1)),
    REMOVED_ENTITY("b#1", "c#3", (log, in) -> log.rows("b").forEach(in::delete)),
    REWRITTEN_CHAIN("b#1", "b#1", (log, in) -> rewrite(in, log.rows("b"), 0));

    private final String inStore;
    private final String inExport;

    @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
    private final BiConsumer<SignedLog, Tampering> make;

    Change(String inStore, String inExport, BiConsumer<SignedLog, Tampering> make) {
      this.inStore = inStore;
      this.inExport = inExport;
      this.make = make;
    }
  }

  private SignedLog threeTasks(Path folder) throws IOException {
    SignedLog log = new SignedLog(emptyStore(), folder);
    log.run("a");
    log.signer().sign();
    log.run("b");
    log.run("c");
    log.signer().sign();
    return log;
  }

  @Test
  void verify_ofAnUntouchedLog_namesWhatIsUnproven(@TempDir Path folder) throws IOException {
    SignedLog log = threeTasks(folder);
    log.begin("d");

    for (Verdict verdict : List.of(log.verify(), Verifier.ofFile(log.export(), _ -> {}))) {
      assertThat(verdict.fault()).isNull();
      assertThat(verdict.events()).isEqualTo(11);
      assertThat(verdict.unproven()).isEqualTo(2);
      assertThat(verdict.firstUnproven()).isEqualTo(EventName.of(log.rows("d").getFirst()));
    }
    CheckpointSigner restarted = log.restartedSigner();
    restarted.sign();
    assertThat(restarted.checkpoints().alarm()).isEmpty();
    assertThat(log.verify().unproven()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void change_isFoundEverywhere_andStopsTheSigning(Change change, @TempDir Path folder)
      throws IOException {
    SignedLog log = threeTasks(folder);
    EditedExport export = new EditedExport(log.export());
    change.make.accept(log, export);
    assertFound(Verifier.ofFile(export.save(), _ -> {}), change.inExport);

    change.make.accept(log, tampering());
    assertFound(log.verify(), change.inStore);
    assertFound(Verifier.ofFile(log.export(), _ -> {}), change.inExport);

    log.run("d");
    assertFound(log.verify(), change.inStore);
    CheckpointSigner restarted = log.restartedSigner();
    restarted.sign();
    assertThat(restarted.checkpoints().alarm())
        .contains(
            "event %s of Task|%s".formatted(change.inStore.charAt(2), change.inStore.charAt(0)));
    assertThat(restarted.signedEvents()).isEqualTo(9);
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT_TAIL", "FORK"})
  void changeAtTheEnd_underARunningNode_raisesItsAlarm(Change change, @TempDir Path folder)
      throws IOException {
    SignedLog log = threeTasks(folder);
    change.make.accept(log, tampering());
    log.run("d");

    log.signer().sign();

    assertThat(log.signer().checkpoints().alarm()).contains("event 2 of Task|c");
    assertThat(log.signer().signedEvents()).isEqualTo(9);
  }

  @Test
  void archivedTasks_inThisStore_verifyAndAreSigned(@TempDir Path folder) throws IOException {
    JournalStore store = emptyStore();
    SignedLog log = new SignedLog(store, folder);
    log.begin("open");
    log.run("a");
    log.signer().sign();
    log.run("b");

    var moved =
        new TaskArchiver(log.proof(), store.events(), SignedLog.CAUSE, _ -> {}).before(log.now());
    log.signer().sign();

    assertThat(moved.tasks()).isEqualTo(2);
    assertThat(log.feed()).hasSize(3);
    assertThat(log.signer().signedEvents()).isEqualTo(9);
    assertThat(log.verify())
        .returns(null, Verdict::fault)
        .returns(9L, Verdict::events)
        .returns(0L, Verdict::unproven);
  }

  private static void assertFound(Verdict verdict, String event) {
    assertThat(verdict.fault()).isNotNull();
    EventName wrong = requireNonNull(requireNonNull(verdict.fault()).event());
    assertThat(wrong.entity() + "#" + wrong.number())
        .as("%s", verdict.fault())
        .isEqualTo(TaskRows.PREFIX + event);
    assertThat(requireNonNull(verdict.lastGood()).size()).isEqualTo(3);
  }

  private static StoredRow flipped(StoredRow row) {
    byte[] bytes = row.bytes().clone();
    bytes[bytes.length / 2] ^= 1;
    return with(row, row.previous(), row.digest(), bytes);
  }

  private static void swap(Tampering in, List<StoredRow> two) {
    in.overwrite(holding(two.getFirst(), two.getLast().envelope()));
    in.overwrite(holding(two.getLast(), two.getFirst().envelope()));
  }

  /** Gives the events after the first {@code kept} another principal, in a chain that is intact. */
  private static void rewrite(Tampering in, List<StoredRow> chain, int kept) {
    Audited<String> head =
        kept == 0
            ? Audited.empty(chain.getFirst().persistenceId(), "")
            : Audited.at(chain.get(kept - 1).envelope(), "");
    for (StoredRow row : chain.subList(kept, chain.size())) {
      Envelope old = row.envelope();
      Envelope forged = head.seal(old.payload(), old.time(), 1, Cause.of("mallory", "test"));
      in.overwrite(holding(row, forged));
      head = Audited.at(forged, "");
    }
  }

  private static StoredRow holding(StoredRow row, Envelope envelope) {
    return with(row, envelope.previous().bytes(), envelope.digest().bytes(), envelope.encoded());
  }

  private static StoredRow with(StoredRow row, byte[] previous, byte[] digest, byte[] bytes) {
    return new StoredRow(
        row.ordering(),
        row.persistenceId(),
        row.sequenceNr(),
        row.serializer(),
        row.manifest(),
        previous,
        digest,
        bytes);
  }
}
