package io.mycelium.simulation;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import io.mycelium.simulation.SimulatedJournal.Row;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The {@link SimulatedJournal} as the calls of {@link SimulatedThreads} read it. */
record SimulatedReader(World world) implements JournalReader {
  /** Blocks for the store's latency, and fails while the store is away. */
  <T> T call(Supplier<T> work) {
    CompletableFuture<T> answer = world.threads.await(world.journal.call(work));
    if (answer.isCompletedExceptionally()) {
      throw new JournalUnavailableException("the store is away", answer.exceptionNow());
    }
    return answer.resultNow();
  }

  @Override
  public List<StoredRow> events(String persistenceId, long from, long to, int limit) {
    return call(
        () ->
            page(
                world.journal.rowsOf(persistenceId).subMap(from, true, to, true).values().stream(),
                limit));
  }

  @Override
  public List<StoredRow> eventsAfter(long ordering, String idPrefix, int limit) {
    return call(
        () ->
            page(
                world.journal.feed.tailMap(ordering, false).values().stream()
                    .filter(row -> row.envelope().persistenceId().startsWith(idPrefix)),
                limit));
  }

  private static List<StoredRow> page(Stream<Row> rows, int limit) {
    return rows.limit(limit).map(SimulatedReader::stored).toList();
  }

  private static StoredRow stored(Row row) {
    Envelope event = row.envelope();
    return new StoredRow(
        row.index(),
        event.persistenceId(),
        event.sequenceNr(),
        AuditSerializer.ID,
        "envelope",
        event.previous().bytes(),
        event.digest().bytes(),
        event.encoded());
  }

  @Override
  public Optional<StoredRow> last(String persistenceId) {
    return call(
            () -> page(world.journal.rowsOf(persistenceId).descendingMap().values().stream(), 1))
        .stream()
        .findFirst();
  }

  @Override
  public List<String> persistenceIds(String prefix, String after, int limit) {
    return call(() -> ids(prefix, after).limit(limit).toList());
  }

  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    return call(() -> ids(prefix, after).filter(world.journal::isOpen).limit(limit).toList());
  }

  private Stream<String> ids(String prefix, String after) {
    return world.journal.rows.tailMap(after, false).keySet().stream()
        .filter(id -> id.startsWith(prefix));
  }

  @Override
  public Optional<StoredSnapshot> base(String persistenceId) {
    return call(() -> Optional.ofNullable(world.sealing.bases.get(persistenceId)));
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
  public void check() {
    var _ = call(() -> true);
  }

  @Override
  public long nanos() {
    return world.time.nanos();
  }

  @Override
  public void close() {}
}
