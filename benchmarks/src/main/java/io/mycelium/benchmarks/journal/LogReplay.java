package io.mycelium.benchmarks.journal;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Payload;
import io.mycelium.benchmarks.fixture.BareStore;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.persistence.EventStore;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.audit.Replay;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Openness;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Replaying entities (read, check the chain, decode, fold), against a bare read of their rows. */
final class LogReplay {
  static final int ENTITIES = 100;

  private static final int APPEND = 250;
  private static final int FEED_EVENTS = 20_000;
  private static final double MIB = 1 << 20;
  private static final double MAX_HEAP_GROWTH_MIB = 32;
  private static final EventCodec<Event> EVENTS = EventCodec.of(Event.class);

  /** The events of the entities. */
  public sealed interface Event {
    /** About as large as the events of a task. */
    @EventType(name = "bench.noted", version = 1)
    record Noted(long number, String text) implements Event {}
  }

  private LogReplay() {}

  static List<Row> measure(
      String name, BareStore bare, int events, int rounds, Consumer<String> status) {
    List<String> ids = IntStream.range(0, ENTITIES).mapToObj(i -> "Replayed|" + i).toList();
    int each = events / ENTITIES;
    JournalSettings settings =
        new JournalSettings(bare.connectionFile(), Duration.ofSeconds(60), 1, ENTITIES, ENTITIES);
    try (JournalStore store = JournalStores.open(settings)) {
      for (int i = 0; i < ENTITIES; i++) {
        if (i % 10 == 0) {
          status.accept("storing events, %d of %d".formatted(i * each, ENTITIES * each));
        }
        fill(store.events(), ids.get(i), each);
      }
      Replay<Event, Long> replay = new Replay<>(EVENTS, 0L, (count, _) -> count + 1);
      ToLongFunction<String> replayed = id -> replay.latest(store.reader(), id).state();
      List<Double> ours = new ArrayList<>();
      List<Double> baseline = new ArrayList<>();
      for (int round = 1; round <= rounds; round++) {
        status.accept("replaying, round %d of %d".formatted(round, rounds));
        baseline.add(microsEach(ids, each, bare::read));
        ours.add(microsEach(ids, each, replayed));
      }
      status.accept("replaying, for the heap");
      String metric = "%s: replay of %d events".formatted(name, ENTITIES * each);
      return List.of(
          Row.limitedRatio(
              LogBench.BENCH,
              metric + ", by a bare read",
              new Row.Compared("us", Samples.of(ours).median(), Samples.of(baseline).median()),
              LogBench.MAX_TIME_RATIO),
          Row.beside(
              LogBench.BENCH,
              name + ": the same as a rate",
              "1/s",
              1e6 / Samples.of(ours).median(),
              1e6 / Samples.of(baseline).median()),
          Row.limited(
              LogBench.BENCH,
              metric + ", growth of the heap",
              "MiB",
              heapGrowth(ids, replayed) / MIB,
              MAX_HEAP_GROWTH_MIB),
          Row.information(
              LogBench.BENCH,
              name + ": feed of 200 interleaved entities",
              "1/s",
              feedRate(store.reader())));
    }
  }

  private static void fill(EventStore store, String id, int events) {
    Audited<Long> log = Audited.empty(id, 0L);
    List<NewEvent> batch = new ArrayList<>();
    for (long n = 1; n <= events; n++) {
      Payload payload = EVENTS.encode(new Event.Noted(n, (id + n).repeat(12)));
      Envelope envelope = log.seal(payload, new HybridTime(n, 0), 1, Cause.of("bench", "note"));
      log = log.after(envelope, EVENTS, (count, _) -> count + 1);
      batch.add(NewEvent.sealed(envelope, new AuditSerializer().manifest(envelope)));
      if (batch.size() == APPEND || n == events) {
        store.append(batch, Openness.UNCHANGED).join();
        batch.clear();
      }
    }
  }

  private static double microsEach(List<String> ids, int each, ToLongFunction<String> read) {
    long begun = System.nanoTime();
    long rows = ids.stream().mapToLong(read).sum();
    if (rows != (long) each * ids.size()) {
      throw new RunFailedException(
          "%d of %d events were read".formatted(rows, (long) each * ids.size()));
    }
    return (System.nanoTime() - begun) / 1e3 / rows;
  }

  /** The most live heap during a replay, above that at its start. */
  private static long heapGrowth(List<String> ids, ToLongFunction<String> replayed) {
    long start = liveHeap();
    long most = start;
    for (int i = 1; i <= ids.size(); i++) {
      var _ = replayed.applyAsLong(ids.get(i - 1));
      most = i % 10 == 0 ? Math.max(most, liveHeap()) : most;
    }
    return most - start;
  }

  private static long liveHeap() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  /** The start of the feed holds the single events that {@link LogWrites} stored. */
  private static double feedRate(JournalReader reader) {
    long begun = System.nanoTime();
    long read = 0;
    List<StoredRow> page = reader.eventsAfter(0, "bench-", 500);
    while (!page.isEmpty() && read < FEED_EVENTS) {
      read += page.size();
      page =
          page.size() < 500
              ? List.of()
              : reader.eventsAfter(page.getLast().ordering(), "bench-", 500);
    }
    return read * 1e9 / (System.nanoTime() - begun);
  }
}
