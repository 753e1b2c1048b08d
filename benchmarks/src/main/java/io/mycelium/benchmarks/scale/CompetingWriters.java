package io.mycelium.benchmarks.scale;

import io.mycelium.benchmarks.measure.Row;
import io.mycelium.distribution.Deadline;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.runtime.event.Openness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Clients of Cassandra without nodes, so that each reserves its own indexes. They spoil the log.
 */
record CompetingWriters(CountedCassandra store, FleetDirectory fleet) {
  private static final int APPENDS_AT_ONCE = 32;
  private static final Duration TIME = Duration.ofSeconds(3);

  /** The lost rounds with each of these numbers of writers. */
  List<Row> rows(SortedSet<Integer> sizes) {
    System.setProperty(CqlCounter.PROPERTY, CqlCounter.class.getName());
    List<JournalStore> writers = new ArrayList<>();
    List<Row> rows = new ArrayList<>();
    try {
      for (int size : sizes.tailSet(2)) {
        while (writers.size() < size) {
          writers.add(JournalStores.open(fleet.journal().resolve(JournalServer.CONNECTION_FILE)));
        }
        writers.forEach(writer -> writer.reader().check());
        long before = lostRounds();
        long appends = write(writers);
        double lost = (double) (lostRounds() - before) / Math.max(1, appends);
        String name = size + " competing writers";
        rows.add(
            Row.information(ScaleBench.BENCH, "lost Paxos rounds for each append", "count", lost)
                .of(name));
      }
      return rows;
    } finally {
      writers.forEach(JournalStore::close);
    }
  }

  private long lostRounds() {
    return store.work(new BenchMembersCommand.Sent(Map.of(), CqlCounter.SENT)).lostRounds();
  }

  /** Returns the number of stored appends. */
  private static long write(List<JournalStore> writers) {
    Deadline end = Deadline.after(TIME);
    return IntStream.range(0, APPENDS_AT_ONCE)
        .mapToObj(n -> writeUntil(end, writers.get(n % writers.size()), 0))
        .toList()
        .stream()
        .mapToLong(CompletableFuture::join)
        .sum();
  }

  private static CompletableFuture<Long> writeUntil(
      Deadline end, JournalStore writer, long stored) {
    if (end.isOver()) {
      return CompletableFuture.completedFuture(stored);
    }
    NewEvent event = NewEvent.foreign("Bench|" + UUID.randomUUID(), 1, 1, "", new byte[1]);
    return writer
        .events()
        .append(List.of(event), Openness.UNCHANGED)
        .handle((_, failure) -> failure == null ? stored + 1 : stored)
        .thenComposeAsync(now -> writeUntil(end, writer, now));
  }
}
