package io.mycelium.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import io.mycelium.actors.event.Payload;
import io.mycelium.persistence.SnapshotStore.Snapshot;
import io.mycelium.persistence.h2.JournalContract;
import io.mycelium.persistence.h2.Ledgers;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.runtime.event.Openness;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What every store must do behind its ports. The tests share one store and use ids of their own.
 */
public abstract class StoreContract extends JournalContract {
  private static final SnapshotSelectionCriteria ANY = SnapshotSelectionCriteria.latest();

  /** Of the ids of this test. */
  protected final String prefix = UUID.randomUUID() + "|";

  private final String id = prefix + "a";

  /** A client of the store. */
  protected abstract JournalStore store();

  /** The connection file, for further clients. */
  protected abstract Path connectionFile();

  /** The loopback port of the server. */
  protected abstract int port();

  /** Writes a connection file for the same store at another port. */
  protected abstract void redirect(int port, Path connectionFile);

  @Override
  protected Config journal() {
    return Ledgers.h2(connectionFile());
  }

  @Override
  protected List<StoredRow> stored(String persistenceId) {
    return store().reader().events(persistenceId, 1, Long.MAX_VALUE, JournalReader.MAX_LIMIT);
  }

  /** Events with these numbers, whose content is the writer's name. */
  public static List<NewEvent> events(String id, long from, long to, String writer) {
    return LongStream.rangeClosed(from, to)
        .mapToObj(n -> NewEvent.foreign(id, n, 4, "", writer.getBytes(StandardCharsets.UTF_8)))
        .toList();
  }

  private void append(String entity, long from, long to, Openness change) {
    store().events().append(events(entity, from, to, "first"), change).join();
  }

  private List<StoredRow> feed() {
    return store().reader().eventsAfter(0, prefix, JournalReader.MAX_LIMIT);
  }

  private Snapshot snapshot(long sequenceNr, byte[] bytes) {
    return new Snapshot(SnapshotMetadata.apply(id, sequenceNr, sequenceNr), 4, "m", bytes);
  }

  /** How an append ended: "stored", or the name of its exception. */
  public static String outcome(CompletableFuture<Done> append) {
    try {
      append.join();
      return "stored";
    } catch (CompletionException e) {
      return Objects.requireNonNull(e.getCause()).getClass().getSimpleName();
    }
  }

  private JournalStore through(FaultyLink link, Path folder, Duration timeout) {
    redirect(link.port(), folder.resolve("connection"));
    JournalStore client =
        JournalStores.open(new JournalSettings(folder.resolve("connection"), timeout, 1, 100, 100));
    awaitAnswer(client);
    return client;
  }

  private void awaitAnswer(JournalStore client) {
    await()
        .atMost(Duration.ofSeconds(60))
        .pollDelay(Duration.ZERO)
        .ignoreExceptions()
        .until(() -> client.events().highest(id) >= 0);
  }

  @Test
  void records_changeOnlyFromTheExpectedText_andARepeatedWriteSucceeds() {
    SharedRecords records = store().records();

    assertThat(records.get(prefix, "a")).isEmpty();
    assertThat(records.swap(prefix, "a", "missing", "one")).isFalse();
    assertThat(records.swap(prefix, "a", "", "one")).isTrue();
    assertThat(records.swap(prefix, "a", "", "one")).isTrue();
    assertThat(records.swap(prefix, "a", "", "two")).isFalse();
    assertThat(records.swap(prefix, "a", "ONE", "two")).isFalse();
    assertThat(records.swap(prefix, "a", "one", "é".repeat(70_000))).isTrue();
    assertThat(records.swap(prefix, "b", "", "three")).isTrue();
    assertThat(records.swap(id, "b", "", "of another kind")).isTrue();
    assertThat(records.all(prefix)).isEqualTo(Map.of("a", "é".repeat(70_000), "b", "three"));

    assertThat(records.swap(prefix, "b", "one", "")).isFalse();
    assertThat(records.swap(prefix, "b", "three", "")).isTrue();
    assertThat(records.swap(prefix, "b", "three", "")).isTrue();
    assertThat(records.all(prefix)).containsOnlyKeys("a");
  }

  @Test
  void records_underRacingWriters_haveOneWinner() {
    SharedRecords records = store().records();
    for (String expected : List.of("", "taken")) {
      List<CompletableFuture<Boolean>> writes =
          Stream.of("a", "b", "c")
              .map(
                  text ->
                      CompletableFuture.supplyAsync(
                          () -> records.swap(prefix, "name", expected, text),
                          task -> Thread.ofPlatform().start(task)))
              .toList();

      assertThat(writes.stream().map(CompletableFuture::join)).containsOnlyOnce(true);
      assertThat(records.swap(prefix, "name", records.get(prefix, "name"), "taken")).isTrue();
    }
  }

  @Test
  void feed_afterAnAcknowledgement_hasTheEventsInOrderAtAnyCursor() {
    append(id, 1, 3, Openness.UNCHANGED);
    append(prefix + "b", 1, 1, Openness.UNCHANGED);
    append(id, 4, 4, Openness.UNCHANGED);

    List<StoredRow> all = feed();
    assertThat(all)
        .extracting(row -> row.persistenceId().substring(prefix.length()) + row.sequenceNr())
        .containsExactly("a1", "a2", "a3", "b1", "a4");
    assertThat(all).extracting(StoredRow::ordering).isSorted().doesNotHaveDuplicates();
    for (int i = 0; i < 3; i++) {
      assertThat(store().reader().eventsAfter(all.get(i).ordering(), 2))
          .isEqualTo(all.subList(i + 1, i + 3));
    }
    assertThat(store().reader().eventsAfter(0, id, 10)).isEqualTo(stored(id));
    assertThat(store().reader().events(id, 2, 3, 10)).isEqualTo(all.subList(1, 3));
    assertThat(store().reader().events(id, 2, 4, 1)).isEqualTo(all.subList(1, 2));
    assertThat(store().reader().eventsAfter(all.getLast().ordering(), 10)).isEmpty();
  }

  @Test
  void append_withOneTakenNumber_storesNothing() {
    append(id, 1, 2, Openness.UNCHANGED);

    assertThat(outcome(store().events().append(events(id, 2, 4, "second"), Openness.OPENED)))
        .isEqualTo("SecondWriterException");

    assertThat(store().events().highest(id)).isEqualTo(2);
    assertThat(feed()).hasSize(2).isEqualTo(stored(id));
    assertThat(store().reader().openIds(prefix, "", 10)).isEmpty();
  }

  @Test
  void twoWriters_racingWhileTheFeedIsFollowed_haveOneWinnerEachTime() {
    List<String> winners = new ArrayList<>();
    List<StoredRow> followed = new ArrayList<>();
    Runnable follow =
        () ->
            followed.addAll(
                store()
                    .reader()
                    .eventsAfter(
                        followed.isEmpty() ? 0 : followed.getLast().ordering(), prefix, 100));
    try (JournalStore other = JournalStores.open(connectionFile())) {
      awaitAnswer(other);
      for (long n = 1; n < 60; n += 2) {
        var here = store().events().append(events(id, n, n + 1, "here"), Openness.UNCHANGED);
        var there = other.events().append(events(id, n, n + 1, "there"), Openness.UNCHANGED);
        follow.run();
        assertThat(List.of(outcome(here), outcome(there)))
            .containsExactlyInAnyOrder("stored", "SecondWriterException");
        winners.addAll(Collections.nCopies(2, outcome(here).equals("stored") ? "here" : "there"));
      }
    }
    follow.run();

    assertThat(stored(id))
        .extracting(row -> new String(row.bytes(), StandardCharsets.UTF_8))
        .isEqualTo(winners);
    assertThat(followed).isEqualTo(stored(id));
  }

  @Test
  void lists_arePagedInOrderAndFollowOpeningsAndClosings() {
    List<String> ids = IntStream.range(10, 50).mapToObj(n -> prefix + n).toList();
    ids.stream()
        .map(each -> store().events().append(events(each, 1, 1, "first"), Openness.OPENED))
        .toList()
        .forEach(CompletableFuture::join);
    append(ids.get(0), 2, 2, Openness.CLOSED);
    append(ids.get(1), 2, 2, Openness.CLOSED);
    append(ids.get(1), 3, 3, Openness.OPENED);
    append(ids.get(2), 2, 2, Openness.OPENED);
    append(ids.get(3), 2, 2, Openness.UNCHANGED);

    List<String> all = new ArrayList<>();
    JournalCopies.forEachId(after -> store().reader().persistenceIds(prefix, after, 7), all::add);
    List<String> open = new ArrayList<>();
    JournalCopies.forEachId(after -> store().reader().openIds(prefix, after, 2), open::add);
    assertThat(all).isEqualTo(ids);
    assertThat(open).isEqualTo(ids.subList(1, ids.size()));
    assertThat(store().reader().allOpenIds(new TreeSet<>(List.of(prefix)))).isEqualTo(open);
  }

  @Test
  void append_whoseReplyIsLost_isNeverASecondWriterAndIsSettledByRecovery(@TempDir Path folder)
      throws IOException {
    int cuts = 0;
    try (FaultyLink link = new FaultyLink(port());
        JournalStore client = through(link, folder, Duration.ofSeconds(20))) {
      long next = 1;
      for (int reply = 1; reply <= 4; reply++) {
        // Prepares the statements, so that the lost reply is that of a read or a write.
        client.events().append(events(id, next, next + 1, "first"), Openness.UNCHANGED).join();
        next += 2;
        link.cutAtReply(reply);
        String outcome =
            outcome(
                client.events().append(events(id, next, next + 1, "first"), Openness.UNCHANGED));
        cuts += link.wasCut() ? 1 : 0;
        awaitAnswer(client);

        long highest = client.events().highest(id);
        assertThat(outcome).isIn("stored", "JournalUnavailableException");
        assertThat(highest).isIn(next + 1, outcome.equals("stored") ? next + 1 : next - 1);
        assertThat(feed()).hasSize((int) highest).isEqualTo(stored(id));
        next = highest + 1;
      }
    }
    assertThat(cuts).isPositive();
  }

  @Test
  void store_slowThenAwayThenBack_failsByNameAndLosesNothing(@TempDir Path folder)
      throws IOException {
    append(id, 1, 1, Openness.UNCHANGED);
    try (FaultyLink link = new FaultyLink(port());
        JournalStore client = through(link, folder, Duration.ofSeconds(1))) {
      Supplier<String> second =
          () -> outcome(client.events().append(events(id, 2, 2, "first"), Openness.UNCHANGED));

      link.stalled(() -> assertThat(second.get()).isEqualTo("JournalUnavailableException"));
      link.away(
          () -> {
            assertThatThrownBy(client.reader()::check)
                .isInstanceOf(JournalUnavailableException.class);
            long stopped = client.reader().nanos();
            assertThat(
                    outcome(
                        client
                            .events()
                            .append(events(prefix + "b", 1, 1, "first"), Openness.UNCHANGED)))
                .isEqualTo("JournalUnavailableException");
            assertThat(client.reader().nanos()).isEqualTo(stopped);
          });

      // The stalled write may have arrived after its time was up.
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> !second.get().equals("JournalUnavailableException"));
    }
    assertThat(store().reader().eventsAfter(0, id, 10)).hasSize(2).isEqualTo(stored(id));
  }

  @Test
  void snapshots_ofTheLargestState_areSelectedAndDeleted() {
    byte[] large = new byte[Payload.MAX_STATE_BYTES];
    new SplittableRandom(1).nextBytes(large);
    store().snapshots().save(snapshot(1, new byte[] {9}));
    store().snapshots().save(snapshot(1, new byte[] {1}));
    store().snapshots().save(snapshot(2, large));

    Snapshot latest = store().snapshots().latest(id, ANY).orElseThrow();
    assertThat(latest.metadata()).isEqualTo(SnapshotMetadata.apply(id, 2, 2));
    assertThat(Arrays.mismatch(latest.bytes(), large)).isEqualTo(-1);
    store().snapshots().delete(id, SnapshotSelectionCriteria.create(2, Long.MAX_VALUE, 2, 0));
    assertThat(store().snapshots().latest(id, ANY).orElseThrow().bytes()).containsExactly(1);
  }

  @Test
  void groupOfEntities_isReadAsEachWouldBe() {
    append(prefix + "b", 1, 2, Openness.UNCHANGED);
    append(id, 1, 3, Openness.CLOSED);
    append(prefix + "c", 1, 1, Openness.CLOSED);
    append(prefix + "unasked", 1, 1, Openness.UNCHANGED);
    assertThat(store().events().archive(new Stub(prefix + "c", 1, new byte[] {7}))).isTrue();
    List<String> asked = List.of(id, prefix + "b", prefix + "c", prefix + "absent");
    JournalReader reader = store().reader();

    assertThat(reader.eventsOfAll(asked))
        .hasSize(5)
        .containsSubsequence(reader.events(id, 1, 3, 3))
        .containsSubsequence(reader.events(prefix + "b", 1, 2, 2));
    assertThat(reader.archivedAmong(asked)).containsExactly(prefix + "c");
  }

  @Test
  void archive_ofAClosedEntity_leavesOnlyItsStubAndKeepsItsIdTaken() {
    append(id, 1, 3, Openness.CLOSED);
    append(prefix + "b", 1, 1, Openness.UNCHANGED);
    store().snapshots().save(snapshot(2, new byte[] {1}));
    Stub stub = new Stub(id, 3, new byte[] {7});

    assertThat(store().events().archive(stub)).isTrue();

    assertThat(store().events().archive(new Stub(id, 3, new byte[] {8}))).isTrue();
    assertThat(store().reader().stub(id)).contains(stub);
    assertThat(store().reader().stub(prefix + "b")).isEmpty();
    assertThat(store().reader().stubs(prefix, "", 10)).containsExactly(stub);
    assertThat(store().reader().stubs(prefix, id, 10)).isEmpty();
    assertThat(store().events().highest(id)).isEqualTo(3);
    assertThat(store().snapshots().latest(id, ANY)).isEmpty();
    for (long next : List.of(1L, 4L)) {
      assertThatThrownBy(() -> append(id, next, next, Openness.OPENED))
          .hasCauseInstanceOf(SecondWriterException.class);
    }
    assertThat(stored(id)).isEmpty();
    assertThat(store().reader().persistenceIds(prefix, "", 10)).containsExactly(prefix + "b");
    assertThat(feed()).isEqualTo(stored(prefix + "b"));
  }

  @Test
  void archive_ofAnOpenOrChangedEntity_changesNothing() {
    append(id, 1, 2, Openness.OPENED);
    assertThat(store().events().archive(new Stub(id, 2, new byte[0]))).isFalse();
    append(id, 3, 3, Openness.CLOSED);
    assertThat(store().events().archive(new Stub(id, 2, new byte[0]))).isFalse();
    assertThat(store().events().archive(new Stub(id, 4, new byte[0]))).isFalse();

    assertThat(stored(id)).hasSize(3);
    assertThat(store().reader().stubs(prefix, "", 10)).isEmpty();
  }
}
