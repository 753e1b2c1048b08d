package io.mycelium.persistence.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.persistence.JournalSpace;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.RollbackGuard;
import io.mycelium.persistence.StoreContract;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.event.Openness;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client of a real primary and its standby. */
@Tag("postgresql")
final class PostgresFailoverTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final PostgresServer primary = new PostgresServer("").start();
  private final PostgresServer standby = primary.standby();
  private final String address = primary.newJournal(standby);
  private final RemoteStore store = PostgresServer.open(address);

  @AfterEach
  void stop() {
    store.close();
    standby.close();
    primary.close();
  }

  private static String append(JournalStore store, String id) {
    return StoreContract.outcome(
        store.events().append(StoreContract.events(id, 1, 1, id), Openness.OPENED));
  }

  private JournalSpace.Health health() {
    try (JournalSpace schema = PostgresServer.settings(address).space()) {
      return schema.health();
    }
  }

  @Test
  void synchronousStandby_holdsWritesBackWhileAway_andHasThemAllWhenPromoted() {
    assertThat(health().text()).contains("a failover", "can lose");
    primary.requireStandby();
    assertThat(health().durable()).isTrue();
    assertThat(append(store, "before")).isEqualTo("stored");

    assertThat(store.events().highest("before")).isOne();

    standby.kill();
    assertThat(health().usable()).isFalse();
    CompletableFuture<String> waiting =
        CompletableFuture.supplyAsync(() -> append(store, "cancelled"), Thread::startVirtualThread);
    await()
        .atMost(LIMIT)
        .until(
            () ->
                primary
                    .admin("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
                    .equals("1"));
    primary.admin(
        "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
    assertThat(waiting.join()).isEqualTo("JournalUnavailableException");
    CompletableFuture<Long> recovery =
        CompletableFuture.supplyAsync(
            () -> store.events().highest("cancelled"), Thread::startVirtualThread);
    await()
        .atMost(LIMIT)
        .until(
            () ->
                primary
                    .admin("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
                    .equals("1"));
    assertThat(recovery).isNotDone();
    standby.start();
    await().atMost(LIMIT).until(() -> append(store, "after " + UUID.randomUUID()).equals("stored"));
    List<StoredRow> acknowledged = store.reader().eventsAfter(0, 100);

    primary.kill();
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> assertThatThrownBy(store::head).hasMessageContaining("is a standby"));
    standby.promote();

    await().atMost(LIMIT).ignoreExceptions().until(() -> store.guard().orElseThrow().advance());
    assertThat(store.reader().eventsAfter(0, 100)).isEqualTo(acknowledged);
  }

  @Test
  void standby_promotedWithoutAnEvent_isNoticedAlsoWhenItsIndexIsUsedAgain() {
    assertThat(append(store, "kept")).isEqualTo("stored");
    String count =
        "SELECT count(*) FROM %s.events"
            .formatted(PostgresServer.settings(address).address().schema());
    await()
        .atMost(LIMIT)
        .ignoreExceptionsInstanceOf(AssertionError.class)
        .until(() -> standby.admin(count).equals("1"));
    standby.kill();
    assertThat(append(store, "lost")).isEqualTo("stored");
    RollbackGuard guard = store.guard().orElseThrow();
    primary.kill();
    standby.start().promote();

    await().atMost(LIMIT).ignoreExceptions().until(() -> !guard.advance());
    try (JournalStore unaware = PostgresServer.open(address)) {
      assertThat(List.of(append(unaware, "second"), append(unaware, "third")))
          .containsOnly("stored");
    }

    assertThat(guard.advance()).isFalse();
    assertThat(guard.mark().index()).isEqualTo(2);
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThatThrownBy(
                        () ->
                            store
                                .events()
                                .append(StoreContract.events("later", 1, 1, ""), Openness.OPENED)
                                .join())
                    .hasMessageContaining("has lost event 2"));
    assertThat(store.reader().persistenceIds("", "", 10))
        .containsExactly("kept", "second", "third");
  }
}
