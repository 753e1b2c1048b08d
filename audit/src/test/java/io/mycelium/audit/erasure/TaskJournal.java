package io.mycelium.audit.erasure;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.TaskId;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A journal in memory with the events of tasks. */
final class TaskJournal implements JournalReader {
  static final Cause CAUSE = Cause.of("ada", "submit");

  /** Small pages of the feed make a reader continue. */
  private static final int MAX_PAGE = 2;

  private final List<StoredRow> rows = new ArrayList<>();

  void write(TaskId task, TaskEvent... events) {
    for (TaskEvent event : events) {
      append(TaskActor.KEY.name() + "|" + task, TaskActor.EVENTS.encode(event));
    }
  }

  private void append(String entity, Payload payload) {
    long number = events(entity, 1, Long.MAX_VALUE, MAX_LIMIT).size() + 1L;
    Envelope.Content content =
        new Envelope.Content(
            entity, number, payload, new HybridTime(1, number), 1, CAUSE, Envelope.GENESIS);
    byte[] bytes = Envelope.seal(content).encoded();
    byte[] none = new byte[0];
    rows.add(
        new StoredRow(rows.size() + 1L, entity, number, AuditSerializer.ID, "", none, none, bytes));
  }

  @Override
  public List<StoredRow> events(String persistenceId, long from, long to, int limit) {
    return rows.stream()
        .filter(row -> row.persistenceId().equals(persistenceId))
        .filter(row -> row.sequenceNr() >= from && row.sequenceNr() <= to)
        .limit(limit)
        .toList();
  }

  @Override
  public List<StoredRow> eventsAfter(long ordering, String idPrefix, int limit) {
    return rows.stream()
        .filter(row -> row.ordering() > ordering && row.persistenceId().startsWith(idPrefix))
        .limit(Math.min(limit, MAX_PAGE))
        .toList();
  }

  @Override
  public List<String> persistenceIds(String prefix, String after, int limit) {
    throw new UnsupportedOperationException("an erasure lists no entities");
  }

  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    throw new UnsupportedOperationException("an erasure lists no entities");
  }

  @Override
  public Optional<Stub> stub(String persistenceId) {
    return Optional.empty();
  }

  @Override
  public List<Stub> stubs(String prefix, String after, int limit) {
    return List.of();
  }

  @Override
  public void check() {}

  @Override
  public long nanos() {
    return 0;
  }

  @Override
  public void close() {}
}
