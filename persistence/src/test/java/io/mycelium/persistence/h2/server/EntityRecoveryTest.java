package io.mycelium.persistence.h2.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.event.AuditedEntity;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.actors.keyvalue.KeyValueWriter;
import io.mycelium.api.ComponentId;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.persistence.h2.Ledgers;
import io.mycelium.runtime.event.EventType;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entities on a real journal whose snapshots or writes fail. */
class EntityRecoveryTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Cause CAUSE = Cause.of("test", "write");

  @TempDir private static Path directory;
  private static JournalServer server;
  private static ActorTestKit actors;

  private final AtomicInteger recoveries = new AtomicInteger();
  private final AtomicInteger ticks = new AtomicInteger();

  @BeforeAll
  static void start() {
    server = JournalServer.start(directory, 0);
    actors =
        ActorTestKit.create(Ledgers.h2(server.connectionFile()).withFallback(ConfigFactory.load()));
  }

  @AfterAll
  static void stop() {
    actors.shutdownTestKit();
    server.close();
  }

  @Test
  void keyValueStore_thatReleaseOneCouldNotSnapshot_recoversAndIsSnapshotted() throws SQLException {
    execute("DELETE FROM JOURNAL.SNAPSHOTS");
    execute("ALTER TABLE JOURNAL.SNAPSHOTS ALTER COLUMN ENCODED SET DATA TYPE VARBINARY(1048576)");
    TestProbe<KeyValueReply> replies = actors.createTestProbe();
    KeyValueWriter writer = new KeyValueWriter(new NodeId("a".repeat(NodeId.LENGTH)), 1);
    byte[] value = new byte[KeyValueStore.MAX_VALUE_BYTES];
    ActorRef<KeyValueCommand> store = keyValueStore();
    for (int i = 0; i < 110; i++) {
      store.tell(new KeyValueCommand.Put("k" + i, value, 0, writer, CAUSE, replies.ref()));
    }
    assertThat(replies.receiveSeveralMessages(110, PATIENCE))
        .containsOnly(new KeyValueReply.Written(1));
    actors.stop(store);
    assertThat(lastSnapshot("KeyValue|large")).isZero();
    server.close();
    server = JournalServer.start(directory, 0);

    for (int recovery = 0; recovery < 2; recovery++) {
      ActorRef<KeyValueCommand> again = keyValueStore();
      await()
          .atMost(PATIENCE)
          .until(
              () -> {
                again.tell(new KeyValueCommand.Get("k109", replies.ref()));
                return lastSnapshot("KeyValue|large") == 111;
              });
      TestProbe<KeyValueReply> found = actors.createTestProbe();
      again.tell(new KeyValueCommand.Get("k109", found.ref()));
      assertThat(found.expectMessageClass(KeyValueReply.Found.class, PATIENCE).entry())
          .singleElement()
          .satisfies(entry -> assertThat(entry.value()).isEqualTo(value));
      actors.stop(again);
    }
  }

  @Test
  void entity_whoseStateCannotBeEncoded_continuesAndKeepsItsOlderSnapshot() throws SQLException {
    ActorRef<Grow> entity = spawn("Growing|large");
    assertThat(grow(entity, 1, 1)).isEqualTo(2);
    assertThat(grow(entity, Payload.MAX_STATE_BYTES, 1, 1)).isEqualTo(Payload.MAX_STATE_BYTES + 4);
    assertThat(recoveries).hasValue(1);
    actors.stop(entity);

    assertThat(grow(spawn("Growing|large"), 0)).isEqualTo(Payload.MAX_STATE_BYTES + 4);
    assertThat(lastSnapshot("Growing|large")).isEqualTo(2);
  }

  @Test
  void entity_whoseSnapshotCannotBeDecoded_recoversFromItsEvents() throws SQLException {
    String id = "Growing|unreadable";
    ActorRef<Grow> entity = spawn(id);
    assertThat(grow(entity, 1, 2, 3)).isEqualTo(6);
    actors.stop(entity);
    Payload newer = new Payload("growing.state", 3, new byte[] {(byte) 0xa0});
    byte[] unknown =
        new StoredSnapshot(id, 2, newer, Envelope.GENESIS, 1, HybridTime.ZERO).encoded();

    for (byte[] stored : new byte[][] {unknown, {1, 2, 3}}) {
      execute("UPDATE JOURNAL.SNAPSHOTS SET ENCODED = ? WHERE PERSISTENCE_ID = ?", stored, id);
      entity = spawn(id);
      assertThat(grow(entity, 0)).isEqualTo(6);
      actors.stop(entity);
    }
  }

  @Test
  void entity_whoseSnapshotIsOutdated_recoversFromItsEvents() throws SQLException {
    String id = "Growing|outdated";
    ActorRef<Grow> entity = spawn(id);
    assertThat(grow(entity, 1, 2, 3)).isEqualTo(6);
    actors.stop(entity);
    Payload readable =
        new Payload("growing.state", 1, EventCodec.of(State.class).encode(new State("")).bytes());
    byte[] stored =
        new StoredSnapshot(id, 2, readable, Envelope.GENESIS, 1, HybridTime.ZERO).encoded();
    execute("UPDATE JOURNAL.SNAPSHOTS SET ENCODED = ? WHERE PERSISTENCE_ID = ?", stored, id);

    assertThat(grow(spawn(id), 0)).isEqualTo(6);
  }

  @Test
  void timer_afterAFailedWrite_runsAgain() throws SQLException {
    ActorRef<Grow> entity = spawn("Growing|timer");
    assertThat(grow(entity, 0)).isZero();
    execute(
        "ALTER TABLE JOURNAL.EVENTS ADD CONSTRAINT FAIL CHECK PERSISTENCE_ID <> 'Growing|timer'");
    entity.tell(new Grow(1, actors.<Integer>createTestProbe().ref()));
    await().atMost(PATIENCE).until(() -> recoveries.get() == 2);

    int before = ticks.get();
    await().atMost(PATIENCE).until(() -> ticks.get() > before + 3);
  }

  private static ActorRef<KeyValueCommand> keyValueStore() {
    return actors.spawn(
        KeyValueActor.create(new ComponentId("large"), InstantSource.system(), System::nanoTime));
  }

  private ActorRef<Grow> spawn(String id) {
    return actors.spawn(Behaviors.withTimers(timers -> new Growing(id).ticking(timers)));
  }

  private static int grow(ActorRef<Grow> entity, int... amounts) {
    TestProbe<Integer> sizes = actors.createTestProbe();
    for (int bytes : amounts) {
      entity.tell(new Grow(bytes, sizes.ref()));
    }
    return sizes.receiveSeveralMessages(amounts.length, PATIENCE).getLast();
  }

  private static long lastSnapshot(String id) throws SQLException {
    return execute("SELECT MAX(SEQUENCE_NR) FROM JOURNAL.SNAPSHOTS WHERE PERSISTENCE_ID = ?", id);
  }

  private static long execute(String sql, Object... arguments) throws SQLException {
    try (Connection administrator = JournalDatabase.open(directory, Secrets.in(directory));
        PreparedStatement statement = administrator.prepareStatement(sql)) {
      for (int i = 0; i < arguments.length; i++) {
        statement.setObject(i + 1, arguments[i]);
      }
      if (!statement.execute()) {
        return statement.getUpdateCount();
      }
      try (ResultSet result = statement.getResultSet()) {
        return result.next() ? result.getLong(1) : 0;
      }
    }
  }

  /** Adds bytes to the state; 0 only asks for its size, and -1 is the timer. */
  record Grow(int bytes, ActorRef<Integer> replyTo) {}

  @EventType(name = "growing.grown")
  record Grown(int bytes) {}

  @EventType(name = "growing.state", version = 2, baseVersion = 1, replayedUpTo = 1)
  record State(String text) {}

  private final class Growing extends AuditedEntity<Grow, Grown, State> {
    Growing(String id) {
      super(PersistenceId.ofUniqueId(id), EventCodec.of(Grown.class), InstantSource.system());
    }

    Growing ticking(TimerScheduler<Grow> timers) {
      repeating(timers, new Grow(-1, actors.system().ignoreRef()), Duration.ofMillis(20));
      return this;
    }

    @Override
    protected State empty() {
      return new State("");
    }

    @Override
    protected State after(State state, Grown event) {
      return new State(state.text() + "x".repeat(event.bytes()));
    }

    @Override
    protected Optional<EventCodec<State>> states() {
      return Optional.of(EventCodec.of(State.class));
    }

    @Override
    protected int snapshotEvery() {
      return 2;
    }

    @Override
    protected void recovered(State state) {
      recoveries.incrementAndGet();
    }

    @Override
    protected Cause causeOf(Grow command) {
      return CAUSE;
    }

    @Override
    protected Decision<Grown, State> decide(State state, Grow command) {
      if (command.bytes() < 0) {
        ticks.incrementAndGet();
      }
      Decision.Proceed<Grown, State> decision =
          command.bytes() > 0 ? Decision.persist(new Grown(command.bytes())) : Decision.none();
      return decision.thenReply(command.replyTo()::tell, after -> after.text().length());
    }
  }
}
