package io.mycelium.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Payload;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

final class SharedFeedTest {
  private static final int ALL = JournalReader.MAX_LIMIT;
  private static final long SEED = 7;

  private BiConsumer<Long, String> beforeRead = (_, _) -> {};
  private final MemoryJournal store =
      new MemoryJournal() {
        @Override
        public List<StoredRow> eventsAfter(long ordering, String idPrefix, int limit) {
          beforeRead.accept(ordering, idPrefix);
          return super.eventsAfter(ordering, idPrefix, limit);
        }
      };
  private final AtomicLong nanos = new AtomicLong();
  private final SharedFeed feed = new SharedFeed(store, SharedFeed.MAX_BYTES, nanos::get);

  private void append(String type, int count) {
    for (int i = 0; i < count; i++) {
      store.append(
          type + "|" + i % 50,
          Instant.EPOCH,
          Cause.of("a", "b"),
          new Payload("c", 1, new byte[750]));
    }
  }

  private long rowsFor(JournalReader reader, long after) {
    var _ = store.rowsRead();
    assertThat(reader.follow(after, "", ALL)).hasSize(store.size() - (int) after);
    return store.rowsRead();
  }

  @Test
  void follow_fromAnyIndex_answersAsTheStore_whateverIsKept() {
    SplittableRandom random = new SplittableRandom(SEED);
    SharedFeed small = new SharedFeed(store, 1 << 20, nanos::get);
    for (int round = 0; round < 300; round++) {
      append(random.nextInt(20) == 0 ? "Rare" : "Task", random.nextInt(30));
      long after = random.nextInt(store.size() + 2);
      String prefix = new String[] {"", "Task|", "Rare|"}[random.nextInt(3)];
      int limit = random.nextInt(1, 900);

      assertThat(small.follow(after, prefix, limit))
          .as("round %d of seed %d", round, SEED)
          .isEqualTo(store.eventsAfter(after, prefix, limit));
    }
  }

  @Test
  void follow_afterAnother_readsOnlyTheNewestKeptRowAndLaterOnes() {
    append("Task", 1_200);
    // The last row of each page that another follows is read again.
    assertThat(rowsFor(feed, 0)).isEqualTo(1_200 + 4);
    append("Task", 10);

    assertThat(rowsFor(feed, 77)).isEqualTo(11);
    assertThat(feed.eventsAfter(0, ALL)).hasSize(1_210);
    assertThat(store.rowsRead()).isEqualTo(1_210);
  }

  private static void fromAnotherThread(Runnable action) {
    CompletableFuture.runAsync(action, Thread::startVirtualThread)
        .orTimeout(10, TimeUnit.SECONDS)
        .join();
  }

  @Test
  void searchForARarePrefix_holdsUpNoOtherFollower() {
    append("Task", 3_000);
    append("Rare", 1);
    beforeRead =
        (_, prefix) -> {
          if (!prefix.isEmpty()) {
            fromAnotherThread(() -> assertThat(feed.follow(0, "", 1)).hasSize(1));
          }
        };

    assertThat(feed.follow(0, "Rare|", 10)).hasSize(1);
  }

  @Test
  void revise_withTheSameText_waitsForNoRead() {
    feed.revise("one");
    beforeRead = (_, _) -> fromAnotherThread(() -> feed.revise("one"));

    assertThat(feed.follow(0, "", 10)).isEmpty();
  }

  @Test
  void forkBetweenTwoPagesOfOneCall_leavesNoStalePage() {
    append("Lost", SharedFeed.PAGE);
    MemoryJournal promoted =
        new MemoryJournal() {
          private boolean forked;

          @Override
          public List<StoredRow> eventsAfter(long ordering, String idPrefix, int limit) {
            forked |= ordering > 0;
            return forked
                ? super.eventsAfter(ordering, idPrefix, limit)
                : store.eventsAfter(ordering, idPrefix, limit);
          }
        };
    for (int i = 0; i < 300; i++) {
      promoted.append(
          "Task|a", Instant.EPOCH, Cause.of("a", "b"), new Payload("c", 1, new byte[1]));
    }
    SharedFeed shared = new SharedFeed(promoted, SharedFeed.MAX_BYTES, nanos::get);

    for (int call = 0; call < 2; call++) {
      assertThat(shared.follow(0, "", ALL))
          .hasSize(300)
          .allMatch(row -> row.persistenceId().equals("Task|a"));
    }
  }

  @Test
  void pages_areDropped_byAge_andWithANewRevision() {
    append("Task", 100);
    feed.revise("one");
    assertThat(rowsFor(feed, 0)).isEqualTo(100);
    feed.revise("one");
    feed.dropOld();
    assertThat(rowsFor(feed, 0)).isEqualTo(1);

    feed.revise("two");
    assertThat(rowsFor(feed, 0)).isEqualTo(100);

    nanos.addAndGet(SharedFeed.MAX_AGE.toNanos() + 1);
    feed.dropOld();
    assertThat(rowsFor(feed, 0)).isEqualTo(100);
  }

  @Test
  void pages_beyondTheSize_areDroppedOldestFirst() {
    append("Task", 1_500);
    SharedFeed small = new SharedFeed(store, 700_000, nanos::get);
    assertThat(rowsFor(small, 0)).isEqualTo(1_500 + 6);

    assertThat(rowsFor(small, 1_000)).isEqualTo(1);
    assertThat(rowsFor(small, 750)).isGreaterThan(SharedFeed.PAGE);
  }
}
