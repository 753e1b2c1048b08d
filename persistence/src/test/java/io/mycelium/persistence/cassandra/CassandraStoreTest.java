package io.mycelium.persistence.cassandra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.feed.FeedReserver.Claim;
import io.mycelium.persistence.FeedReservations;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.SecondWriterException;
import io.mycelium.persistence.SharedRecords;
import io.mycelium.persistence.StoreContract;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import io.mycelium.persistence.cassandra.FeedPage.Reservation;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.runtime.event.Openness;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract of stores, and what only Cassandra's layout can get wrong. */
@Tag("cassandra")
class CassandraStoreTest extends StoreContract {
  @TempDir private static Path directory;
  private static String address;
  private static JournalStore store;
  private static Cql cql;

  @BeforeAll
  static void start() {
    address = CassandraServer.shared().newJournal();
    CassandraServer.settings(address).write(directory.resolve("connection"));
    store =
        JournalStores.open(
            new JournalSettings(
                directory.resolve("connection"), Duration.ofSeconds(30), 1, 100, 100));
    cql = CassandraServer.cql(address);
  }

  @AfterAll
  static void stop() {
    store.close();
    cql.close();
  }

  @Override
  protected JournalStore store() {
    return store;
  }

  @Override
  protected Path connectionFile() {
    return directory.resolve("connection");
  }

  @Override
  protected int port() {
    return CassandraServer.shared().port();
  }

  @Override
  protected void redirect(int port, Path connectionFile) {
    CassandraServer.settings(address.replace(":" + port(), ":" + port)).write(connectionFile);
  }

  private void append(long from, long to, Openness change) {
    store.events().append(events(prefix, from, to, "first"), change).join();
  }

  @Test
  void deletion_thatFailedAfterItsTombstone_clearsPaxosWhenItIsRepeated() {
    for (String expected : List.of("", "half deleted " + prefix)) {
      String secret = "half deleted " + prefix;
      String name = "key" + expected.length();
      assertThat(store.records().swap(prefix, name, "", secret)).isTrue();
      cql.rows("DELETE FROM mycelium.records WHERE kind = ? AND name = ?", prefix, name);
      assertThat(paxosHas(secret)).isTrue();

      assertThat(store.records().swap(prefix, name, expected, "")).isTrue();

      assertThat(paxosHas(secret)).isFalse();
    }
  }

  private static boolean paxosHas(String text) {
    return cql.rows("SELECT most_recent_commit FROM system.paxos").stream()
        .map(row -> new String(Cql.bytes(row, "most_recent_commit"), StandardCharsets.ISO_8859_1))
        .anyMatch(commit -> commit.contains(text));
  }

  @Test
  void record_deleted_staysAwayWhenItsWritesArriveAgain_andLeavesNoRow() {
    SharedRecords records = store.records();
    String secret = "secret of " + prefix;
    assertThat(records.swap(prefix, "kept", "", "other")).isTrue();
    assertThat(records.swap(prefix, "key", "", secret)).isTrue();
    assertThat(records.swap(prefix, "key", secret, "")).isTrue();
    assertThat(cql.rows("SELECT most_recent_commit FROM system.paxos"))
        .isNotEmpty()
        .noneMatch(
            row ->
                new String(Cql.bytes(row, "most_recent_commit"), StandardCharsets.ISO_8859_1)
                    .contains(secret));

    // A coordinator that was frozen runs its copies, which release 0.2.0 sends in the same form.
    cql.rows(
        "INSERT INTO mycelium.records (kind, name, value) VALUES (?, 'key', ?) IF NOT EXISTS",
        prefix,
        secret);
    cql.rows(
        "UPDATE mycelium.records SET value = 'used' WHERE kind = ? AND name = 'key' IF value = ?",
        prefix,
        secret);

    assertThat(records.get(prefix, "key")).isEmpty();
    assertThat(records.swap(prefix, "key", "", "new")).isFalse();
    // Release 0.2.0 takes each row for a record.
    assertThat(cql.rows("SELECT name, value FROM mycelium.records WHERE kind = ?", prefix))
        .extracting(row -> Cql.text(row, "name"))
        .containsExactly("kept");
  }

  @Test
  void reservation_ofAWriterThatStalls_isCancelledForGood() {
    FeedTable feed = new FeedTable(cql);
    Reservation stalled = new Reservation(feed.head() + 1, prefix + "stalled", 1, 1);
    assertThat(feed.add(new FeedPage(stalled.index(), stalled.index(), List.of(stalled)))).isTrue();
    new EntityLists(cql).open(stalled.id(), stalled.index()).join();
    append(1, 1, Openness.UNCHANGED);

    assertThat(store.reader().eventsAfter(stalled.index() - 1, 10)).isEqualTo(stored(prefix));

    assertThat(
            new EventTable(cql)
                .insert(stalled, events(stalled.id(), 1, 1, "late"), Openness.OPENED)
                .join())
        .isEqualTo(EventTable.Outcome.CANCELLED);
    assertThat(store.reader().openIds(prefix, "", 10)).isEmpty();
    assertThat(store.events().highest(stalled.id())).isZero();
    store.events().append(events(stalled.id(), 1, 1, "next"), Openness.UNCHANGED).join();
    assertThat(store.reader().eventsAfter(stalled.index() - 1, 10))
        .extracting(StoredRow::persistenceId)
        .containsExactly(prefix, stalled.id());
  }

  @Test
  void appends_forWhichAnotherClientReserves_areInTheFeedOnce_alsoIfItsAnswerIsLost() {
    FeedReservations reserver = store.reservations().orElseThrow();
    long before = new FeedTable(cql).head();
    try (JournalStore client = JournalStores.open(connectionFile())) {
      FeedReservations own = client.reservations().orElseThrow();
      own.delegateTo(claims -> OptionalLong.of(reserver.reserve(claims).join()));
      client.events().append(events(prefix, 1, 2, "delegated"), Openness.OPENED).join();
      own.delegateTo(
          claims -> reserver.reserve(claims).thenApply(_ -> OptionalLong.empty()).join());
      client.events().append(events(prefix, 3, 3, "unanswered"), Openness.UNCHANGED).join();
      // A client that is asked reserves itself, so two that ask each other don't pass claims
      // around.
      own.delegateTo(_ -> OptionalLong.of(1));
      assertThat(own.reserve(List.of(new Claim(prefix, 3, 1))).join()).isEqualTo(before + 5);
    }
    append(4, 4, Openness.CLOSED);

    assertThat(store.reader().eventsAfter(before, 10))
        .isEqualTo(stored(prefix))
        .extracting(row -> row.ordering() - before)
        .containsExactly(1L, 2L, 4L, 6L);
    assertThat(store.reader().openIds(prefix, "", 10)).isEmpty();
  }

  @Test
  void appends_ofManyClientsWithOneReserver_keepTheirOwnIndexes() {
    FeedReservations reserver = store.reservations().orElseThrow();
    long before = new FeedTable(cql).head();
    try (JournalStore client = JournalStores.open(connectionFile())) {
      client
          .reservations()
          .orElseThrow()
          .delegateTo(claims -> OptionalLong.of(reserver.reserve(claims).join()));
      IntStream.range(0, 60)
          .mapToObj(
              n ->
                  (n % 2 == 0 ? client : store)
                      .events()
                      .append(events(prefix + n, 1, 1 + n % 3, "any"), Openness.UNCHANGED))
          .toList()
          .forEach(CompletableFuture::join);
    }

    assertThat(store.reader().eventsAfter(before, 1_000))
        .extracting(StoredRow::ordering)
        .isEqualTo(LongStream.rangeClosed(before + 1, before + 120).boxed().toList());
  }

  @Test
  void feed_acrossItsBuckets_isReadWhole() {
    FeedTable feed = new FeedTable(cql);
    long first = feed.head() + 1;
    long end = FeedPage.bucketEnd(first);
    assertThat(feed.add(new FeedPage(first, end - 2, List.of()))).isTrue();

    append(1, 1, Openness.UNCHANGED);
    AtomicInteger asked = new AtomicInteger();
    store
        .reservations()
        .orElseThrow()
        .delegateTo(
            _ -> {
              asked.incrementAndGet();
              return OptionalLong.empty();
            });
    append(2, 3, Openness.UNCHANGED);

    assertThat(asked).as("requests to others in the two rounds of one batch").hasValue(1);
    assertThat(store.reader().eventsAfter(first - 1, 10))
        .extracting(StoredRow::ordering)
        .containsExactly(end - 1, end + 1, end + 2);
    assertThat(new FeedTable(cql).head()).isEqualTo(end + 2);
  }

  @Test
  void entity_acrossItsBuckets_isReadFencedAndArchived() {
    long end = EventTable.BUCKET_SIZE;
    for (long from = 1; from < end; from += 900) {
      append(from, from + 899, Openness.UNCHANGED);
    }
    long last = 10_800;
    assertThat(store.events().highest(prefix)).isEqualTo(last);
    append(last + 1, last + 1, Openness.UNCHANGED);

    assertThat(store.events().highest(prefix)).isEqualTo(last + 1);
    List<Long> read = new ArrayList<>();
    store.reader().forEach(prefix, 1, row -> read.add(row.sequenceNr()));
    assertThat(read).isEqualTo(LongStream.rangeClosed(1, last + 1).boxed().toList());
    assertThat(
            store
                .reader()
                .eventsAfter(
                    store.reader().events(prefix, end, end, 1).getFirst().ordering(), 1_000))
        .hasSize(801)
        .isEqualTo(store.reader().events(prefix, end + 1, Long.MAX_VALUE, 1_000));

    assertThat(store.events().archive(new Stub(prefix, last + 1, new byte[] {1}))).isTrue();
    assertThat(store.reader().events(prefix, end, Long.MAX_VALUE, 10)).isEmpty();
    assertThat(store.reader().events(prefix, last + 1, Long.MAX_VALUE, 10)).isEmpty();
    assertThatThrownBy(() -> append(last + 2, last + 2, Openness.UNCHANGED))
        .hasCauseInstanceOf(SecondWriterException.class);
  }

  @Test
  void openEntity_whoseWriterDiedAfterClosingIt_leavesTheListOnRecovery() {
    append(1, 1, Openness.OPENED);
    FeedTable feed = new FeedTable(cql);
    Reservation closing = new Reservation(feed.head() + 1, prefix, 2, 1);
    assertThat(feed.add(new FeedPage(closing.index(), closing.index(), List.of(closing)))).isTrue();
    new EventTable(cql).insert(closing, events(prefix, 2, 2, "dying"), Openness.CLOSED).join();
    assertThat(store.reader().openIds(prefix, "", 10)).containsExactly(prefix);

    assertThat(store.events().highest(prefix)).isEqualTo(2);

    assertThat(store.reader().openIds(prefix, "", 10)).isEmpty();
  }
}
