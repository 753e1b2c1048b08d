package io.mycelium.persistence.cassandra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.distribution.SparePorts;
import io.mycelium.persistence.EventStore;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.StoreContract;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.runtime.event.Openness;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three Cassandra nodes with three replicas, written by three clients. */
@Tag("cassandra-cluster")
class CassandraClusterTest {
  private static final int ENTITIES = 12;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Longer than the driver needs to give a silent node up. */
  private static final Duration SILENCE = Duration.ofSeconds(15);

  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  private final List<String> failed = new CopyOnWriteArrayList<>();
  private final AtomicLong longestNanos = new AtomicLong();
  private final AtomicBoolean stop = new AtomicBoolean();

  @Test
  void node_silent_failsNoWrite_andKilledUnderLoad_losesNothing(@TempDir Path folder)
      throws Exception {
    int port = SparePorts.next();
    Path connection = folder.resolve("connection");
    try (CassandraServer first =
            new CassandraServer("127.0.0.1", port, "127.0.0.1", "").awaitReady();
        CassandraServer second = new CassandraServer("127.0.0.2", port, "127.0.0.1", "");
        CassandraServer third = new CassandraServer("127.0.0.3", port, "127.0.0.1", "")) {
      second.awaitReady();
      third.awaitReady();
      CassandraSettings settings =
          new CassandraSettings(
              CassandraAddress.parse(first.newAddress()), "", 3, "", "", false, "");
      await()
          .atMost(LIMIT)
          .untilAsserted(() -> assertThatCode(() -> create(settings)).doesNotThrowAnyException());
      settings.write(connection);

      try (JournalStore a = JournalStores.open(connection);
          JournalStore b = JournalStores.open(connection);
          JournalStore c = JournalStores.open(connection)) {
        writeAndKill(List.of(a, b, c), first);

        second.kill();
        await()
            .atMost(LIMIT)
            .untilAsserted(
                () ->
                    assertThatThrownBy(a.reader()::check)
                        .hasMessageContaining("too few replicas up: 1 of the 2"));
      }
    }
  }

  private static void create(CassandraSettings settings) {
    try (Keyspace keyspace = new Keyspace(settings)) {
      keyspace.create();
      var _ = keyspace.createTables();
    }
  }

  private void writeAndKill(List<JournalStore> clients, CassandraServer victim)
      throws IOException, InterruptedException {
    JournalReader reader = clients.getFirst().reader();
    List<StoredRow> followed = new ArrayList<>();
    clients.forEach(client -> client.reader().check());
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> running = new ArrayList<>();
      try {
        IntConsumer startWriters =
            client -> {
              EventStore store = clients.get(client).events();
              for (int i = client; i < ENTITIES; i += clients.size()) {
                String id = "entity-" + i;
                running.add(threads.submit(() -> repeat(() -> write(store, id))));
              }
            };
        // Clients that write without a pause delay each other more than a silent node does.
        startWriters.accept(0);
        running.add(threads.submit(() -> repeat(() -> follow(reader, followed))));
        awaitWrites();
        failed.clear();
        longestNanos.set(0);
        victim.signal("STOP");
        await().during(SILENCE).atMost(LIMIT).until(() -> true);
        System.out.printf(
            "the longest append beside a silent node took %d ms%n", longestNanos.get() / 1_000_000);
        assertThat(failed).isEmpty();
        victim.signal("CONT");
        IntStream.range(1, clients.size()).forEach(startWriters);
        awaitWrites();
        victim.kill();
        awaitWrites();
      } finally {
        stop.set(true);
      }
      assertThat(running).allSatisfy(each -> assertThat(each).succeedsWithin(LIMIT));
    }

    List<StoredRow> stored = new ArrayList<>();
    for (String id : reader.persistenceIds("", "", 100)) {
      long highest = clients.getFirst().events().highest(id);
      List<StoredRow> rows = reader.events(id, 1, Long.MAX_VALUE, JournalReader.MAX_LIMIT);
      assertThat(rows)
          .extracting(StoredRow::sequenceNr)
          .isEqualTo(LongStream.rangeClosed(1, highest).boxed().toList());
      stored.addAll(rows);
    }
    follow(reader, followed);
    stored.sort(Comparator.comparingLong(StoredRow::ordering));
    assertThat(followed).isEqualTo(stored);
    assertThat(
            stored.stream()
                .collect(
                    Collectors.toMap(
                        row -> row.persistenceId() + "#" + row.sequenceNr(),
                        row -> new String(row.bytes(), StandardCharsets.UTF_8))))
        .containsAllEntriesOf(acknowledged);
  }

  private void awaitWrites() {
    int before = acknowledged.size();
    await().atMost(LIMIT).until(() -> acknowledged.size() >= before + 200);
  }

  private void repeat(Runnable step) {
    while (!stop.get()) {
      try {
        step.run();
      } catch (JournalUnavailableException e) {
        System.err.println("trying again: " + e.getMessage());
      }
    }
  }

  /** Recovers, then writes until an append fails, as an entity does. */
  private void write(EventStore store, String id) {
    for (long next = store.highest(id) + 1; !stop.get(); next++) {
      String content = UUID.randomUUID().toString();
      long start = System.nanoTime();
      String outcome =
          StoreContract.outcome(
              store.append(StoreContract.events(id, next, next, content), Openness.UNCHANGED));
      longestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
      if (!outcome.equals("stored")) {
        failed.add(outcome);
        return;
      }
      assertThat(acknowledged.put(id + "#" + next, content)).isNull();
    }
  }

  private static void follow(JournalReader reader, List<StoredRow> followed) {
    followed.addAll(
        reader.eventsAfter(
            followed.isEmpty() ? 0 : followed.getLast().ordering(), JournalReader.MAX_LIMIT));
  }
}
