package io.mycelium.persistence.cassandra;

import static io.mycelium.distribution.Deadline.pause;

import com.datastax.oss.driver.api.core.cql.Row;
import io.mycelium.actors.feed.FeedReserver.Claim;
import io.mycelium.persistence.Deadline;
import io.mycelium.persistence.Done;
import io.mycelium.persistence.FeedReservations;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.SecondWriterException;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.cassandra.EventTable.Outcome;
import io.mycelium.persistence.cassandra.FeedPage.Reservation;
import io.mycelium.runtime.event.Openness;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/**
 * Appends events. One thread reserves indexes for all appends that wait; their events are then
 * written concurrently, while the next appends gather. {@link FeedTurns} spaces the reservations.
 *
 * <p>The thread asks another client once for each batch, and reserves for those that ask it.
 */
final class Appender implements FeedReservations, AutoCloseable {
  private final JournalSettings settings;
  private final FeedTable feed;
  private final EventTable events;
  private final EntityLists lists;
  private final BlockingQueue<Entry> waiting;
  private final FeedTurns turns = new FeedTurns(new SecureRandom());
  private final Thread thread;
  private volatile Function<List<Claim>, OptionalLong> other = _ -> OptionalLong.empty();

  /** An append of this client, or a request of another, that waits for indexes. */
  private sealed interface Entry {
    List<Claim> claims();

    Deadline<?> deadline();

    default int count() {
      return claims().stream().mapToInt(Claim::count).sum();
    }
  }

  private record OfOther(List<Claim> claims, Deadline<Long> deadline) implements Entry {}

  private record Write(List<NewEvent> events, Openness change, Deadline<Done> deadline)
      implements Entry {
    @Override
    public List<Claim> claims() {
      return List.of(new Claim(first().persistenceId(), first().sequenceNr(), events.size()));
    }

    StoredRow first() {
      return events.getFirst().row();
    }
  }

  Appender(Cql cql, JournalSettings settings) {
    this.settings = settings;
    this.feed = new FeedTable(cql);
    this.events = new EventTable(cql);
    this.lists = new EntityLists(cql);
    this.waiting = new ArrayBlockingQueue<>(settings.maxWaiting());
    this.thread =
        Thread.ofPlatform().daemon().name("mycelium-journal-write").start(this::writeUntilClosed);
  }

  CompletableFuture<Done> append(List<NewEvent> added, Openness change) {
    StoredRow first = added.getFirst().row();
    Deadline<Done> deadline =
        Deadline.of(
            "store event %d of %s".formatted(first.sequenceNr(), first.persistenceId()), settings);
    if (added.size() > EventTable.MAX_APPEND) {
      deadline.fail(
          new JournalUnavailableException(
              "%s appends %d events at once, the limit is %d"
                  .formatted(first.persistenceId(), added.size(), EventTable.MAX_APPEND)));
    } else {
      enqueue(new Write(List.copyOf(added), change, deadline));
    }
    return deadline.result();
  }

  @Override
  public CompletableFuture<Long> reserve(List<Claim> claims) {
    Deadline<Long> deadline = Deadline.of("reserve indexes for another member", settings);
    enqueue(new OfOther(List.copyOf(claims), deadline));
    return deadline.result();
  }

  @Override
  public void delegateTo(Function<List<Claim>, OptionalLong> other) {
    this.other = other;
  }

  private void enqueue(Entry write) {
    if (!waiting.offer(write)) {
      write
          .deadline()
          .fail(
              new JournalUnavailableException(
                  "journal is overloaded: %d writes wait, max-waiting is %d"
                      .formatted(waiting.size(), settings.maxWaiting())));
    }
  }

  private void writeUntilClosed() {
    connectEarly();
    List<Entry> batch = new ArrayList<>();
    try {
      while (!Thread.currentThread().isInterrupted()) {
        boolean isNew = batch.isEmpty();
        if (isNew) {
          batch.add(waiting.take());
        }
        try {
          if (isNew && delegate(batch)) {
            batch.clear();
            continue;
          }
          long start = System.nanoTime();
          boolean won = write(batch);
          if (won) {
            batch.clear();
          }
          pause(turns.pauseAfter(won, System.nanoTime() - start));
        } catch (RuntimeException e) {
          batch.forEach(write -> write.deadline().fail(e));
          batch.clear();
        }
      }
    } catch (InterruptedException closed) {
      batch.forEach(Appender::refuseAsClosed);
      Thread.currentThread().interrupt();
    }
  }

  /** The first connection is slow, and would use up the time limit of the first recovery. */
  private void connectEarly() {
    try {
      var _ = feed.head();
    } catch (JournalUnavailableException e) {
      LoggerFactory.getLogger(Appender.class).debug("the first call will connect again", e);
    }
  }

  /** Tops the batch up and starts its writes; false if it got no indexes and must try again. */
  private boolean write(List<Entry> batch) {
    long first = (turns.isAlone() ? feed.likelyHead() : feed.head()) + 1;
    topUp(batch);
    if (batch.isEmpty()) {
      return true;
    }
    List<Reservation> reservations = new ArrayList<>();
    long next = first;
    for (Claim claim : claims(batch)) {
      reservations.add(new Reservation(next, claim.id(), claim.sequenceNr(), claim.count()));
      next += claim.count();
    }
    if (next - 1 > FeedPage.bucketEnd(first)) {
      var _ = feed.add(new FeedPage(first, FeedPage.bucketEnd(first), List.of()));
      return false;
    }
    if (!feed.add(new FeedPage(first, next - 1, reservations))) {
      return false;
    }
    begin(batch, first);
    return true;
  }

  /** Whether another client has reserved for the batch. Claims of others are never passed on. */
  private boolean delegate(List<Entry> batch) {
    topUp(batch);
    if (batch.isEmpty() || !batch.stream().allMatch(Write.class::isInstance)) {
      return false;
    }
    OptionalLong first = other.apply(claims(batch));
    first.ifPresent(index -> begin(batch, index));
    return first.isPresent();
  }

  private void topUp(List<Entry> batch) {
    int claims = claims(batch).size();
    int count = batch.stream().mapToInt(Entry::count).sum();
    while (claims < settings.maxBatch() && count < EventTable.MAX_APPEND) {
      Entry next = waiting.poll();
      if (next == null) {
        break;
      }
      batch.add(next);
      claims += next.claims().size();
      count += next.count();
    }
    batch.removeIf(entry -> entry.deadline().isOver());
  }

  private static List<Claim> claims(List<Entry> batch) {
    return batch.stream().flatMap(entry -> entry.claims().stream()).toList();
  }

  private void begin(List<Entry> batch, long firstIndex) {
    long index = firstIndex;
    for (Entry entry : batch) {
      switch (entry) {
        case OfOther asked -> asked.deadline().succeed(index);
        case Write write -> {
          StoredRow row = write.first();
          store(
              write, new Reservation(index, row.persistenceId(), row.sequenceNr(), write.count()));
        }
      }
      index += entry.count();
    }
  }

  private void store(Write write, Reservation reserved) {
    var _ =
        lists
            .enter(reserved, write.change())
            .thenCompose(_ -> events.insert(reserved, write.events(), write.change()))
            // The outcome stands even if the lists can't be corrected: they may have an id too
            // many.
            .thenCompose(
                outcome -> correctLists(write, reserved, outcome).handle((_, _) -> outcome))
            .whenComplete(
                (outcome, failure) -> {
                  if (failure != null) {
                    write.deadline().fail(Cql.unwrapped(failure));
                  } else {
                    answer(write, outcome);
                  }
                });
  }

  private CompletableFuture<List<List<Row>>> correctLists(
      Write write, Reservation reserved, Outcome outcome) {
    List<CompletableFuture<List<Row>>> changes = new ArrayList<>();
    if (outcome == Outcome.STORED && write.change() == Openness.CLOSED) {
      changes.add(lists.close(reserved.id(), reserved.lastIndex()));
    }
    if (outcome != Outcome.STORED && write.change() == Openness.OPENED) {
      changes.add(lists.undoOpen(reserved.id(), reserved.index()));
    }
    if (outcome == Outcome.ARCHIVED) {
      changes.add(lists.remove(EntityLists.LIVE, reserved.id()));
    }
    return Cql.all(changes);
  }

  private void answer(Write write, Outcome outcome) {
    switch (outcome) {
      case STORED -> write.deadline().succeed(Done.DONE);
      case CANCELLED -> enqueue(write);
      // Undecided after a refusal means that a later sequence number of the append is taken.
      case TAKEN, ARCHIVED, UNDECIDED ->
          write
              .deadline()
              .fail(
                  new SecondWriterException(
                      write.first().persistenceId(), write.first().sequenceNr(), null));
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    for (Entry write = waiting.poll(); write != null; write = waiting.poll()) {
      refuseAsClosed(write);
    }
  }

  private static void refuseAsClosed(Entry write) {
    write.deadline().fail(new JournalUnavailableException("journal client is closed"));
  }
}
