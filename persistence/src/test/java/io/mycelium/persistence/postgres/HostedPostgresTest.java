package io.mycelium.persistence.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.RollbackGuard;
import io.mycelium.persistence.StoreContract;
import io.mycelium.persistence.sql.JournalSessions;
import io.mycelium.runtime.event.Openness;
import java.time.Duration;
import java.util.List;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A server with few connections, which lacks some time zones. */
@Tag("postgresql")
@Isolated
final class HostedPostgresTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final PostgresServer SERVER = new PostgresServer("").start();
  private static final String ADDRESS = SERVER.newJournal();

  private final AtomicLong nanos = new AtomicLong();

  @AfterAll
  static void stop() {
    SERVER.close();
  }

  private JournalSessions pool(String address, int allowed) {
    awaitConnections(0);
    var _ = SERVER.admin("ALTER ROLE fleet CONNECTION LIMIT " + allowed);
    PostgresSettings settings = PostgresServer.settings(address);
    return new JournalSessions(
        new PostgresDialect(
            settings.address(),
            settings::password,
            new AtomicReference<>(RollbackGuard.Mark.START)),
        nanos::get);
  }

  private static void awaitConnections(int count) {
    await()
        .atMost(LIMIT)
        .until(
            () -> SERVER.admin("SELECT count(*) FROM pg_stat_activity WHERE usename = 'fleet'"),
            Integer.toString(count)::equals);
  }

  /** The server's process for a call that takes a moment. */
  private static int call(JournalSessions pool) {
    return pool.call(
        "read",
        session -> session.first(Integer.class, 0, "SELECT pg_backend_pid() FROM pg_sleep(0.2)"));
  }

  private static List<Integer> burst(JournalSessions pool) {
    List<CompletableFuture<Integer>> calls =
        Stream.generate(
                () -> CompletableFuture.supplyAsync(() -> call(pool), Thread::startVirtualThread))
            .limit(6)
            .toList();
    return calls.stream().map(CompletableFuture::join).distinct().toList();
  }

  @Test
  void burst_beyondTheServersLimit_sharesTheOpenConnections() {
    try (JournalSessions pool = pool(ADDRESS, 2)) {
      var _ = call(pool);

      assertThat(burst(pool)).hasSizeBetween(1, 2);
    }
  }

  @Test
  void call_withoutAnyConnection_namesTheRemedy() {
    try (JournalSessions pool = pool(ADDRESS, 0)) {
      assertThatThrownBy(() -> call(pool)).hasMessageContainingAll("too many", "connections=");
    }
  }

  @Test
  void connections_thatABurstHasLeft_areClosed() {
    try (JournalSessions pool = pool(ADDRESS, -1)) {
      await().atMost(LIMIT).until(() -> burst(pool).size() > 1);
      nanos.addAndGet(LIMIT.toNanos());
      for (int calls = 0; calls < 5; calls++) {
        var _ = call(pool);
      }

      awaitConnections(1);
    }
  }

  @Test
  void address_limitsTheConnections_ofWhichOneIsForWrites() {
    try (JournalSessions pool = pool(ADDRESS + "&connections=3", -1)) {
      assertThat(burst(pool)).hasSizeBetween(1, 2);
    }
    assertThatThrownBy(() -> PostgresServer.settings(ADDRESS + "&connections=2"))
        .hasMessageContainingAll("'2'", "3 to 99");
  }

  @Test
  void login_fromAZoneThatTheServerLacks_namesTheRemedy() {
    TimeZone own = TimeZone.getDefault();
    try (JournalSessions pool = pool(ADDRESS, -1)) {
      TimeZone.setDefault(new SimpleTimeZone(0, "Europe/Atlantis"));
      assertThatThrownBy(() -> call(pool)).hasMessageContainingAll("Europe/Atlantis", "TZ=UTC");
      TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
      assertThat(call(pool)).isPositive();
    } finally {
      TimeZone.setDefault(own);
    }
  }

  @Test
  void write_whenReadsHaveFilledTheServer_getsTheirConnection() {
    awaitConnections(0);
    var _ = SERVER.admin("ALTER ROLE fleet CONNECTION LIMIT 1");
    try (JournalStore store = PostgresServer.open(ADDRESS)) {
      long last = store.reader().lastIndex();

      store.events().append(StoreContract.events("full", 1, 1, "first"), Openness.OPENED).join();

      var _ = SERVER.admin("ALTER ROLE fleet CONNECTION LIMIT 2");
      assertThat(store.reader().lastIndex()).isEqualTo(last + 1);
    }
  }
}
