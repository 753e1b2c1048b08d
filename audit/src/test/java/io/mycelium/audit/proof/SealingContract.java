package io.mycelium.audit.proof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.componentaudit.ComponentAuditActor;
import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeEvent;
import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.TaskId;
import io.mycelium.audit.retention.Retained;
import io.mycelium.audit.retention.TrimmedType;
import io.mycelium.audit.sealing.SealedRemoval;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.MerkleRange;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.fleet.api.EventFilter;
import io.mycelium.fleet.api.ExportOrder;
import io.mycelium.persistence.EventRemoval;
import io.mycelium.persistence.EventStore;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.SecondWriterException;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.audit.ChainVerifier;
import io.mycelium.runtime.event.Openness;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sealing frees a store, loses nothing, and hides no change. */
abstract class SealingContract {
  private static final String NOTES = "ComponentAudit|c/" + "a".repeat(64);
  private static final String NODE = "Node|" + "a".repeat(64);
  static final String STORE = "KeyValue|c";
  private static final ExportOrder RECENT =
      new ExportOrder(ExportOrder.Format.NATIVE, null, null, true);

  /** An empty store. */
  abstract JournalStore emptyStore();

  /** Changes that store. */
  abstract Tampering tampering();

  private static List<StoredRow> whole(SignedLog log) {
    try (SealedJournal all = log.proof().withSealed(Instant.MAX)) {
      List<StoredRow> rows = new ArrayList<>();
      for (List<StoredRow> page = all.eventsAfter(0, 7);
          !page.isEmpty();
          page = all.eventsAfter(page.getLast().ordering(), 7)) {
        rows.addAll(page);
      }
      rows.removeIf(row -> row.persistenceId().equals(SealLog.ID));
      return rows;
    }
  }

  private static List<String> entities(SignedLog log) {
    return log.feed().stream().map(StoredRow::persistenceId).distinct().toList();
  }

  static List<KeyValueEvent> puts(int from, int count) {
    return IntStream.range(from, from + count)
        .<KeyValueEvent>mapToObj(i -> new KeyValueEvent.Put("key", new byte[] {(byte) i}, i))
        .toList();
  }

  @Test
  void endedTasks_leaveTheStore_andEveryProofStillHolds(@TempDir Path folder) throws IOException {
    SignedLog log = new SignedLog(emptyStore(), folder);
    log.run("a");
    log.signer().sign();
    log.begin("open");
    log.runMany(20);
    List<StoredRow> before = log.feed();

    log.seal(2_000);
    assertThat(log.free()).isEqualTo(21);
    log.end("open");
    log.run("later");
    CheckpointSigner restarted = log.restartedSigner();
    restarted.sign();

    assertThat(entities(log)).containsExactly("Task|open", SealLog.ID, "Task|later");
    assertThat(whole(log)).startsWith(before.toArray(StoredRow[]::new)).hasSize(before.size() + 4);
    assertThat(restarted.checkpoints().alarm()).isEmpty();
    Verdict verdict = log.verify();
    assertThat(verdict.fault()).isNull();
    assertThat(List.of(verdict.omitted(), verdict.unproven())).containsOnly(0L);
    assertThat(Verifier.ofFile(log.export(), _ -> {}).facts()).containsEntry("intact", true);
    Verdict part = Verifier.ofFile(log.export(RECENT), _ -> {});
    assertThat(part.fault()).isNull();
    assertThat(part.omitted()).isEqualTo(before.size());
    List<SealEvent.Seal> seals = log.proof().seals().current().seals();
    assertThat(seals).hasSizeGreaterThan(3);
    for (SealEvent.Seal seal : seals) {
      Verdict alone = Verifier.ofFile(log.proof().sealed().require(seal), _ -> {});
      assertThat(alone.fault()).isNull();
      assertThat(alone.unproven()).isZero();
    }
  }

  @Test
  void withoutTheFiles_aNodeSignsAndWitnessesGoOn_butVerifyNamesTheFirst(@TempDir Path folder)
      throws IOException {
    SignedLog log = new SignedLog(emptyStore(), folder);
    log.run("a");
    log.seal(2_000);
    var _ = log.free();
    log.signer().sign();
    long witnessed = log.signer().signedEvents();
    FileTree.delete(folder.resolve("archive"));
    log.run("b");

    CheckpointSigner restarted = log.restartedSigner();
    restarted.sign();

    assertThat(restarted.signedEvents()).isEqualTo(witnessed + 3);
    assertThat(log.proof().verdict(true, _ -> {}).fault()).isNull();
    Path digests =
        log.export(
            new ExportOrder(
                ExportOrder.Format.DIGESTS,
                null,
                null,
                true,
                List.of(witnessed),
                EventFilter.NONE));
    assertThat(Verifier.ofFile(digests, _ -> {}).unproven()).isZero();
    assertThatThrownBy(log::verify).hasMessageContaining("the sealed file sealed-0");
  }

  @Test
  void removedEntity_refusesItsOldWriter_andItsIdCanBeUsedAgain(@TempDir Path folder)
      throws IOException {
    JournalStore store = emptyStore();
    SignedLog log = new SignedLog(store, folder);
    log.run("a");
    List<StoredRow> first = log.rows("a");
    Instant between = log.now();
    log.seal(2_000);
    var _ = log.free();
    Envelope stale =
        Audited.at(first.getLast().envelope(), "")
            .seal(
                first.getLast().envelope().payload(),
                HybridTime.next(log.now(), HybridTime.ZERO),
                2,
                SignedLog.CAUSE);

    assertThatThrownBy(
            () ->
                store
                    .events()
                    .append(List.of(NewEvent.sealed(stale, "envelope")), Openness.OPENED)
                    .join())
        .hasCauseInstanceOf(SecondWriterException.class);
    assertThat(store.reader().openIds("", "", 10)).isEmpty();
    assertThat(store.events().highest("Task|a")).isZero();
    log.run("a");
    List<StoredRow> second = log.rows("a");

    for (int round = 0; round < 2; round++) {
      try (SealedJournal then = log.proof().withSealed(between);
          SealedJournal now = log.proof().withSealed(Instant.MAX)) {
        assertThat(then.events("Task|a", 1, 9, 9)).isEqualTo(first);
        assertThat(now.events("Task|a", 1, 9, 9)).isEqualTo(second);
        assertThat(now.persistenceIds("Task|", "", 9)).containsExactly("Task|a");
      }
      assertThat(log.verify().fault()).isNull();
      assertThat(Verifier.ofFile(log.export(), _ -> {}).fault()).isNull();
      log.seal(2_000);
      var _ = log.free();
    }
  }

  @Test
  void livingEntity_goesOnFromItsBase_throughSeveralRounds(@TempDir Path folder)
      throws IOException {
    JournalStore store = emptyStore();
    SignedLog log = new SignedLog(store, folder);
    int each = eventsOfRound();
    TrimmedType<?, ?> type = Retained.trimmed(STORE).orElseThrow();
    for (int last = each; last <= 2 * each; last += each) {
      for (int from = last - each + 1; from <= last; from += 150) {
        log.write(STORE, KeyValueActor.EVENTS, puts(from, 150));
      }
      StoredSnapshot expected = type.baseAt(store.reader(), STORE, last);

      log.seal(LogSealer.FILE_BYTES);
      var _ = log.free();

      assertThat(log.feed())
          .filteredOn(row -> row.persistenceId().equals(STORE))
          .extracting(StoredRow::sequenceNr)
          .containsExactly(1L, (long) last);
      assertThat(store.reader().base(STORE).orElseThrow().encoded()).isEqualTo(expected.encoded());
      assertThat(store.events().highest(STORE)).isEqualTo(last);
    }
    log.write(STORE, KeyValueActor.EVENTS, puts(2 * each + 1, 1));
    log.signer().sign();

    assertThat(new ChainVerifier(store.reader()).verify(STORE))
        .isInstanceOf(ChainVerifier.Verdict.Intact.class);
    try (SealedJournal all = log.proof().withSealed(Instant.MAX)) {
      assertThat(type.baseAt(all, STORE, Long.MAX_VALUE).encoded())
          .isEqualTo(type.baseAt(store.reader(), STORE, Long.MAX_VALUE).encoded());
    }
    assertThat(log.verify().fault()).isNull();
  }

  /** A multiple of 150 that takes an entity past any boundary of the store. */
  abstract int eventsOfRound();

  @Test
  void entityOfADepartedNode_isRemovedWhole_howeverLong(@TempDir Path folder) throws IOException {
    JournalStore store = emptyStore();
    SignedLog log = new SignedLog(store, folder);
    for (int written = 0; written < eventsOfRound(); written += 150) {
      log.write(NODE, NodeActor.EVENTS, Collections.nCopies(150, new NodeEvent.Drained()));
    }

    log.seal(LogSealer.FILE_BYTES);

    assertThat(log.free()).isEqualTo(1);
    assertThat(entities(log)).containsExactly(SealLog.ID);
    assertThat(store.reader().persistenceIds("", "", 9)).containsExactly(SealLog.ID);
    assertThat(store.events().highest(NODE)).isZero();
  }

  /** Components read them, as security-services does its certificates. */
  @Test
  void auditEventsOfComponents_stay_alsoAfterTheirNodeHasDeparted(@TempDir Path folder)
      throws IOException {
    SignedLog log = new SignedLog(emptyStore(), folder);
    var note = new ComponentAuditActor.Recorded("note", 1, new byte[0]);
    log.write(NOTES, ComponentAuditActor.EVENTS, Collections.nCopies(150, note));
    List<StoredRow> before = log.feed();

    log.seal(LogSealer.FILE_BYTES);
    var _ = log.free();

    assertThat(log.feed()).containsAll(before);
  }

  @Test
  void fileThatIsLostBeforeTheRemoval_isWrittenAgain_unlessItsEventsHaveChanged(
      @TempDir Path folder) throws IOException {
    JournalStore store = emptyStore();
    SignedLog log = new SignedLog(store, folder);
    log.runMany(20);
    List<StoredRow> before = log.feed();
    log.seal(2_000);
    LogSealer sealer = new LogSealer(log.proof(), store.events(), 2_000);
    List<SealEvent.Seal> seals = log.proof().seals().current().seals();
    assertThat(sealer.replaceLost(log.keeper(), _ -> false)).isFalse();
    Files.delete(log.proof().sealed().require(seals.get(1)));

    assertThat(sealer.replaceLost(log.keeper(), _ -> false)).isTrue();

    assertThat(log.proof().seals().current().seals()).hasSameSizeAs(seals);
    assertThat(SealLog.sealedIndex(store.reader())).isEqualTo(seals.getLast().lastIndex());
    assertThat(log.free()).isEqualTo(20);
    assertThat(whole(log)).isEqualTo(before);
    assertThat(log.verify().fault()).isNull();
    FileTree.delete(folder.resolve("archive"));
    assertThatThrownBy(() -> sealer.replaceLost(log.keeper(), _ -> false))
        .hasMessageContaining("is missing");
  }

  @Test
  void workThatOthersNeed_stays(@TempDir Path folder) throws IOException {
    SignedLog log = new SignedLog(emptyStore(), folder);
    String step = TaskOrigin.Step.idOf(Digest.of(new byte[0]), 1).value();
    List.of("awaited", "job.open.1", "job.done.1", step, "other").forEach(log::run);
    log.append("waiting", SignedLog.submitted("waiting", new TaskId("awaited")));
    List<String> pages = new ArrayList<>();
    for (String job : List.of("open", "done")) {
      ItemPage page = new ItemPage(List.of(new ItemPage.Item(job, new byte[0], List.of())));
      pages.add("ItemPage|" + ItemPageActor.digest(page).hex());
      log.write(pages.getLast(), ItemPageActor.EVENTS, List.of(page));
      JobPlan plan =
          new JobPlan(
              ((TaskEvent.Submitted) SignedLog.submitted(job)).body(),
              List.of(new JobPlan.Page(ItemPageActor.digest(page), 1, 0)),
              1);
      log.write(
          "Job|" + job,
          JobActor.EVENTS,
          List.of(new JobEvent.Submitted(plan, new Submitter("ada", "OPERATOR", ""), log.now())));
    }
    log.write(
        "Job|done",
        JobActor.EVENTS,
        List.of(new JobEvent.ItemsEnded(List.of(0), List.of()), new JobEvent.Ended()));
    log.begin("run");
    List<StepsRecorded.Item> items = List.of(new StepsRecorded.Item("", step, "reused"));
    var recorded = new StepsRecorded.Step("a", List.of(), "c@1.0.0", "run", "done", 1, "", items);
    log.write(
        "StepLog|run", StepLogActor.EVENTS, List.of(new StepsRecorded(1, "", List.of(recorded))));

    log.seal(LogSealer.FILE_BYTES);
    var _ = log.free();

    assertThat(entities(log))
        .containsExactlyInAnyOrder(
            "Task|awaited",
            "Task|waiting",
            "Job|open",
            "Task|job.open.1",
            pages.getFirst(),
            "Task|run",
            "StepLog|run",
            "Task|" + step,
            SealLog.ID);
    log.end("run");
    log.seal(LogSealer.FILE_BYTES);
    assertThat(log.free()).as("the run, its record and its step").isEqualTo(3);
  }

  @Test
  void changedLog_isNotSealed(@TempDir Path folder) throws IOException {
    JournalStore store = emptyStore();
    SignedLog log = new SignedLog(store, folder);
    log.run("a");
    log.run("b");
    log.signer().sign();
    log.rows("a").forEach(tampering()::delete);

    assertThatThrownBy(() -> log.seal(2_000)).hasMessageContaining("the log is not intact");
    assertThat(SealLog.sealedIndex(store.reader())).isZero();
  }

  @Test
  void changesAfterSealing_areFound_recentOnesAtTheNextStart(@TempDir Path folder)
      throws IOException {
    SignedLog log = new SignedLog(emptyStore(), folder);
    log.begin("open");
    log.run("old");
    log.seal(LogSealer.FILE_BYTES);
    var _ = log.free();
    log.run("recent");
    log.run("last");
    log.signer().sign();
    Path file = log.proof().sealed().require(log.proof().seals().current().seals().getFirst());
    byte[] sealed = Files.readAllBytes(file);

    Files.writeString(
        file, new String(sealed, ISO_8859_1).replace("input of old", "input of OLD"), ISO_8859_1);
    assertThat(log.verify().fault()).asString().contains(file + " is damaged");
    assertThatThrownBy(log::export).hasMessageContaining(file + " is damaged");
    assertThat(Verifier.ofFile(log.export(RECENT), _ -> {}).fault()).isNull();
    Files.write(file, Arrays.copyOf(sealed, 9));
    assertThat(log.verify().fault()).asString().contains(file + " is damaged");
    Files.write(file, sealed);
    tampering().delete(log.rows("open").getLast());
    assertThat(log.verify().fault())
        .asString()
        .contains("event 2 of Task|open", "the journal has lost it");
    tampering().delete(log.rows("recent").getLast());
    CheckpointSigner restarted = log.restartedSigner();
    restarted.sign();

    assertThat(restarted.checkpoints().alarm()).contains("event 3 of Task|recent");
  }

  @Test
  void sealOfAStranger_raisesTheAlarm(@TempDir Path folder) throws IOException {
    SignedLog log = new SignedLog(emptyStore(), folder);
    log.run("a");
    log.signer().sign();
    MerkleRange tree = new MerkleRange(0);
    log.feed().forEach(row -> tree.addLeaf(Leaf.of(row, Digest.sha256()).bytes()));
    SealedRange range =
        new SealedRange(EventName.of(log.feed().getLast()), tree.subtrees(), log.now());
    NodeKey stranger = SignedLog.keyOf(SignedLog.otherAuthority());
    log.write(
        SealLog.ID,
        SealLog.EVENTS,
        List.of(SealEvent.Seal.of(FileFolder.EMPTY, 0, range, stranger)));

    log.signer().sign();

    assertThat(log.signer().checkpoints().alarm()).contains("no node of this fleet has signed");
  }

  /** The store fails before and after each of its calls in turn, as if the node were killed. */
  @Test
  void sealing_stoppedAtEveryStep_losesNothingAndIsRepeated(@TempDir Path folder)
      throws IOException {
    JournalStore store = emptyStore();
    SignedLog log = new SignedLog(store, folder);
    AtomicInteger left = new AtomicInteger();
    int stops = 0;
    for (boolean stopped = true; stopped; stops++) {
      log.run("task-" + stops);
      log.write(STORE, KeyValueActor.EVENTS, puts(1 + 110 * stops, 110));
      log.signer().sign();
      long last = store.reader().lastIndex();
      left.set(stops);
      try {
        new LogSealer(log.proof(), stopping(EventStore.class, store.events(), left), 15_000)
            .sealBefore(log.now(), stopping(LogSealer.Keeper.class, log.keeper(), left), _ -> {});
        EventRemoval removal = stopping(EventRemoval.class, store.removal(), left);
        var _ = new SealedRemoval(store.reader(), removal, last, _ -> Stream.empty()).run();
        stopped = false;
      } catch (CancellationException killed) {
        assertThat(log.verify().fault()).isNull();
        log.seal(15_000);
        var _ = log.free();
      }
      assertThat(entities(log)).containsExactlyInAnyOrder(STORE, SealLog.ID);
    }

    assertThat(stops).isGreaterThan(20);
    assertThat(whole(log)).hasSize(113 * stops);
  }

  private static <T> T stopping(Class<T> port, T real, AtomicInteger left) {
    Runnable step =
        () -> {
          if (left.getAndDecrement() == 0) {
            throw new CancellationException();
          }
        };
    return port.cast(
        Proxy.newProxyInstance(
            port.getClassLoader(),
            new Class<?>[] {port},
            (_, method, arguments) -> {
              step.run();
              Object result = method.invoke(real, arguments);
              if (result instanceof CompletableFuture<?> write) {
                write.join();
              }
              step.run();
              return result;
            }));
  }
}
