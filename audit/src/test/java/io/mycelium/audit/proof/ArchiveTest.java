package io.mycelium.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.task.ArchivedTask;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.TaskId;
import io.mycelium.persistence.StoredRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ArchiveTest {
  private static H2Log h2;

  private Path folder;
  private SignedLog log;
  private Instant afterA;

  @BeforeAll
  static void start(@TempDir Path directory) {
    h2 = new H2Log(directory);
  }

  @AfterAll
  static void stop() {
    h2.close();
  }

  @BeforeEach
  void write(@TempDir Path directory) throws IOException {
    h2.clear();
    folder = directory;
    log = new SignedLog(h2.store(), folder);
    log.begin("b");
    log.run("a");
    afterA = log.now();
    log.begin("open");
    log.end("b");
    log.signer().sign();
  }

  private TaskArchiver.Moved archive(Instant before, Consumer<String> progress) throws IOException {
    return new TaskArchiver(log.proof(), h2.store().events(), SignedLog.CAUSE, progress)
        .before(before);
  }

  private Path archiveAll() throws IOException {
    return archive(log.now(), _ -> {}).files().getFirst();
  }

  @Test
  void revision_changesWithEachStageOfAnArchive_andNotWithEvents() throws IOException {
    try (var all = new ArchivedJournal(h2.store().reader(), folder.resolve("archive"))) {
      Set<String> seen = new HashSet<>(Set.of(all.revision()));
      log.begin("c");
      assertThat(seen).contains(all.revision());

      Path file = archive(log.now(), _ -> seen.add(all.revision())).files().getFirst();
      String moved = all.revision();
      Path away = Files.move(file, folder.resolve("away"));

      // Before, while the tasks leave the store, and after that.
      assertThat(seen).hasSize(3).contains(moved).doesNotContain(all.revision());
      Files.move(away, file);
      assertThat(all.revision()).isEqualTo(moved);
    }
  }

  @Test
  void journal_withInterleavedArchives_readsAsBefore() throws IOException {
    List<StoredRow> feed = log.feed();
    List<StoredRow> a = log.rows("a");
    assertThat(archive(afterA, _ -> {}).tasks()).isOne();
    log.end("open");
    feed = new ArrayList<>(feed);
    feed.add(log.rows("open").getLast());
    assertThat(archive(log.now(), _ -> {}).tasks()).isEqualTo(2);

    assertThat(log.feed()).extracting(StoredRow::persistenceId).containsOnly(ArchiveLog.ID);
    try (var all = new ArchivedJournal(h2.store().reader(), folder.resolve("archive"))) {
      List<StoredRow> read = new ArrayList<>(all.eventsAfter(0, "Task|", 2));
      while (read.size() < feed.size()) {
        read.add(all.eventsAfter(read.getLast().ordering(), "Task|", 1).getFirst());
      }
      assertThat(read).isEqualTo(feed);
      assertThat(all.events("Task|a", 1, 9, 9)).isEqualTo(a);
      assertThat(all.persistenceIds("Task|", "", 9))
          .containsExactly("Task|a", "Task|b", "Task|open");
    }
    assertThat(Verifier.ofFile(log.export(), _ -> {}))
        .returns(null, Verdict::fault)
        .returns(11L, Verdict::events);
    assertThat(archive(log.now(), _ -> {}).files()).isEmpty();
  }

  @Test
  void archive_movedAway_verifiesAloneAndNodesSignWithoutIt() throws IOException {
    Path away = Files.move(archiveAll(), folder.resolve("away"));

    assertThat(Verifier.ofFile(away, _ -> {}))
        .returns(null, Verdict::fault)
        .returns(6L, Verdict::events)
        .returns(0L, Verdict::unproven);
    CheckpointSigner restarted = log.restartedSigner();
    restarted.sign();
    assertThat(restarted.signedEvents()).isEqualTo(9);
    assertThatThrownBy(log::verify).hasMessageContaining("--skip-archives");
    assertThat(log.proof().verdict(true, _ -> {}))
        .returns(null, Verdict::fault)
        .returns(6L, Verdict::omitted);
  }

  @Test
  @Tag("slow")
  void archive_ofMoreLeavesThanOneRecordHolds_keepsTheTree() throws IOException {
    log.runMany(ArchiveLog.MAX_LEAVES / 2 + 50);
    log.begin("last");
    log.signer().sign();
    long signed = log.signer().signedEvents();

    var _ = archiveAll();
    CheckpointSigner restarted = log.restartedSigner();
    restarted.sign();

    assertThat(log.feed()).filteredOn(row -> row.persistenceId().equals(ArchiveLog.ID)).hasSize(2);
    assertThat(restarted.signedEvents()).isEqualTo(signed + 2);
    assertThat(log.verify()).returns(null, Verdict::fault).returns(signed + 2, Verdict::events);
  }

  @Test
  void event_droppedFromAnArchive_isNamed() throws IOException {
    StoredRow dropped = log.rows("a").getLast();
    EditedExport file = new EditedExport(archiveAll());
    file.delete(dropped);
    var _ = file.save();

    assertThat(log.verify().fault())
        .asString()
        .contains("index " + dropped.ordering(), "its archive lacks it");
  }

  @Test
  void stub_removedOrExchanged_isNamed() throws IOException {
    var _ = archiveAll();

    h2.execute(
        "UPDATE JOURNAL.STUBS SET ENCODED = ? WHERE PERSISTENCE_ID = 'Task|b'",
        (Object) h2.store().reader().stub("Task|a").orElseThrow().bytes());
    assertThat(log.verify().fault()).asString().contains("Task|b", "stub");
    h2.execute("DELETE FROM JOURNAL.STUBS WHERE PERSISTENCE_ID = 'Task|a'");
    assertThat(log.verify().fault()).asString().contains("Task|a", "stub");
  }

  @Test
  void stub_ofATaskThatWasNeverArchived_isNamed() throws IOException {
    var _ = archiveAll();

    h2.execute(
        "INSERT INTO JOURNAL.STUBS (PERSISTENCE_ID, SEQUENCE_NR, ENCODED) VALUES ('Task|x', 3, ?)",
        (Object) h2.store().reader().stub("Task|a").orElseThrow().bytes());

    assertThat(log.verify().fault()).asString().contains("Task|x", "stub");
  }

  @Test
  void stub_withAnotherPrincipal_isNamed() throws IOException {
    Envelope last = log.rows("a").getLast().envelope();
    var _ = archiveAll();
    Envelope stub = Envelope.decode(h2.store().reader().stub("Task|a").orElseThrow().bytes());
    ArchivedTask kept = ArchivedTask.CODEC.decode(stub.payload());
    ArchivedTask forged =
        new ArchivedTask(
            kept.task(),
            kept.body(),
            kept.bodyDigest(),
            Cause.of("mallory", "test"),
            kept.attempt(),
            kept.outcome(),
            kept.file());

    h2.execute(
        "UPDATE JOURNAL.STUBS SET ENCODED = ? WHERE PERSISTENCE_ID = 'Task|a'",
        (Object)
            Audited.at(last, "")
                .seal(ArchivedTask.CODEC.encode(forged), stub.time(), 1, SignedLog.CAUSE)
                .encoded());

    assertThat(log.verify().fault()).asString().contains("Task|a", "stub");
  }

  @Test
  void row_ofAnotherEntityInAnArchive_isNotRead() throws IOException {
    StoredRow row = log.rows("a").getLast();
    EditedExport file = new EditedExport(archiveAll());
    file.overwrite(
        new StoredRow(
            row.ordering(),
            "Node|a",
            row.sequenceNr(),
            row.serializer(),
            row.manifest(),
            row.previous(),
            row.digest(),
            row.bytes()));
    var _ = file.save();

    try (var all = new ArchivedJournal(h2.store().reader(), folder.resolve("archive"))) {
      assertThat(all.eventsAfter(0, 100))
          .extracting(StoredRow::persistenceId)
          .contains("Task|a")
          .doesNotContain("Node|a");
    }
  }

  @Test
  void run_thatWasInterrupted_losesNothingAndCanBeRepeated() throws IOException {
    Consumer<String> stopping =
        status -> {
          if (status.startsWith("1 of 2 tasks moved")) {
            throw new IllegalStateException("stopped");
          }
        };
    assertThatThrownBy(() -> archive(log.now(), stopping)).hasMessage("stopped");
    assertThat(log.verify()).returns(null, Verdict::fault).returns(9L, Verdict::events);

    log.begin("next");
    assertThat(archive(log.now(), _ -> {}).tasks()).isOne();
    assertThat(log.verify()).returns(null, Verdict::fault).returns(12L, Verdict::events);
    assertThat(log.proof().verdict(true, _ -> {})).returns(null, Verdict::fault);
  }

  @Test
  void task_retriedBeforeOrDuringTheRun_stays() throws IOException {
    log.append("a", new TaskEvent.Retried(1, SignedLog.CAUSE));
    Consumer<String> retrying =
        status -> {
          if (status.startsWith("writing 1 tasks")) {
            log.append("b", new TaskEvent.Retried(1, SignedLog.CAUSE));
          }
        };

    assertThat(archive(log.now(), retrying).tasks()).isZero();
    assertThat(log.rows("a")).hasSize(4);
    assertThat(log.rows("b")).hasSize(4);
    assertThat(log.verify().fault()).isNull();
  }

  @Test
  void log_thatIsNotIntact_isNotArchived() {
    log.rows("open").forEach(h2::delete);

    assertThatThrownBy(this::archiveAll).hasMessageContaining("event 1 of Task|open");
    assertThat(log.rows("a")).hasSize(3);
    assertThat(folder.resolve("archive")).doesNotExist();
  }

  @Test
  void predecessor_staysUntilItsDependantHasItsOutputs() throws IOException {
    log.append("next", SignedLog.submitted("next", new TaskId("a")));
    assertThat(archive(afterA, _ -> {}).tasks()).isZero();

    log.append("next", new TaskEvent.PredecessorSucceeded(new TaskId("a"), List.of()));
    assertThat(archive(afterA, _ -> {}).tasks()).isOne();
  }
}
