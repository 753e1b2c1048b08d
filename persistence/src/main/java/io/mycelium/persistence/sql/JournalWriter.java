package io.mycelium.persistence.sql;

import io.mycelium.persistence.Deadline;
import io.mycelium.persistence.Done;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.SecondWriterException;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.event.Openness;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Appends to the journal. One thread takes all writes that wait, commits them in one transaction
 * and has them forced to disk; meanwhile the next ones gather, under load for a little longer
 * ({@link GroupWait}).
 */
final class JournalWriter implements AutoCloseable {
  /** A batch of this size takes no further write, since the server holds it in memory. */
  private static final long MAX_BATCH_BYTES = 4L << 20;

  private final JournalSettings settings;
  private final JournalSessions sessions;
  private final BlockingQueue<Write> waiting;
  private final Thread thread;

  private record Write(
      List<NewEvent> events, Map<String, Openness> changes, Deadline<Done> deadline) {
    long bytes() {
      return events.stream().mapToLong(event -> event.row().bytes().length).sum();
    }
  }

  JournalWriter(JournalSettings settings, JournalSessions readers) {
    this.settings = settings;
    this.sessions = readers.forWriter();
    this.waiting = new ArrayBlockingQueue<>(settings.maxWaiting());
    this.thread =
        Thread.ofPlatform().daemon().name("mycelium-journal-write").start(this::writeUntilClosed);
  }

  /**
   * Completes when the events are on disk, all or none of them.
   *
   * @param changes the entities that the events open or close; all others stay as they are
   */
  CompletableFuture<Done> append(List<NewEvent> events, Map<String, Openness> changes) {
    StoredRow first = events.getFirst().row();
    Deadline<Done> deadline = Deadline.of(storing(first), settings);
    if (!waiting.offer(new Write(List.copyOf(events), Map.copyOf(changes), deadline))) {
      deadline.fail(
          new JournalUnavailableException(
              "journal is overloaded: %d writes wait, max-waiting is %d"
                  .formatted(waiting.size(), settings.maxWaiting())));
    }
    return deadline.result();
  }

  private void writeUntilClosed() {
    List<Write> batch = new ArrayList<>();
    try {
      while (!Thread.currentThread().isInterrupted()) {
        int writesBefore = batch.size();
        batch.clear();
        gather(batch, writesBefore);
        // The entity may repeat a write that has timed out, so that write must not be stored late.
        batch.removeIf(write -> write.deadline().isOver());
        write(batch);
      }
    } catch (InterruptedException closed) {
      batch.forEach(JournalWriter::refuseAsClosed);
      Thread.currentThread().interrupt();
    }
  }

  private void gather(List<Write> batch, int writesBefore) throws InterruptedException {
    batch.add(waiting.take());
    long start = System.nanoTime();
    long bytes = batch.getFirst().bytes();
    while (batch.size() < settings.maxBatch() && bytes < MAX_BATCH_BYTES) {
      long wait = GroupWait.nanos(writesBefore, batch.size(), System.nanoTime() - start);
      Write next = waiting.poll(wait, TimeUnit.NANOSECONDS);
      if (next == null) {
        return;
      }
      batch.add(next);
      bytes += next.bytes();
    }
  }

  private void write(List<Write> batch) {
    if (batch.isEmpty()) {
      return;
    }
    List<NewEvent> events = batch.stream().flatMap(write -> write.events().stream()).toList();
    Map<String, Openness> changes = new HashMap<>();
    batch.forEach(write -> changes.putAll(write.changes()));
    try {
      sessions.call(
          session -> {
            sessions.dialect().append(session, events, changes);
            return Done.DONE;
          });
      batch.forEach(write -> write.deadline().succeed(Done.DONE));
    } catch (SQLException e) {
      fail(batch, e);
    } catch (RuntimeException e) {
      batch.forEach(write -> write.deadline().fail(e));
    }
  }

  /** One entity's second writer, or a value that the database refuses, must not fail the others. */
  private void fail(List<Write> batch, SQLException failure) {
    boolean taken = JournalSession.isTakenKey(failure);
    if (batch.size() > 1 && (taken || String.valueOf(failure.getSQLState()).startsWith("22"))) {
      batch.forEach(write -> write(List.of(write)));
      return;
    }
    StoredRow first = batch.getFirst().events().getFirst().row();
    String what = batch.size() == 1 ? storing(first) : "store %d writes".formatted(batch.size());
    // The dialect may ask the server for the cause, so it is called once.
    RuntimeException refusal =
        taken
            ? new SecondWriterException(first.persistenceId(), first.sequenceNr(), failure)
            : sessions.dialect().unavailable(what, failure);
    batch.forEach(write -> write.deadline().fail(refusal));
  }

  private static String storing(StoredRow first) {
    return "store event %d of %s".formatted(first.sequenceNr(), first.persistenceId());
  }

  @Override
  public void close() {
    thread.interrupt();
    sessions.close();
    for (Write write = waiting.poll(); write != null; write = waiting.poll()) {
      refuseAsClosed(write);
    }
  }

  private static void refuseAsClosed(Write write) {
    write.deadline().fail(new JournalUnavailableException("journal client is closed"));
  }
}
