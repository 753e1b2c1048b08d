package io.mycelium.actors.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.componentaudit.ComponentAuditActor;
import io.mycelium.actors.componentaudit.ComponentAuditActor.Appended;
import io.mycelium.actors.componentaudit.ComponentAuditActor.Command;
import io.mycelium.actors.componentaudit.ComponentAuditActor.Recorded;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.actors.keyvalue.KeyValueWriter;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Entities whose commands are not safe to repeat; {@code LeaseBatchesTest} has the others. */
class CommandBatchesTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  private final PersistenceTestKit journal = PersistenceTestKit.create(ACTORS.system());
  private final HeldWrites writes = new HeldWrites(journal);

  @AfterEach
  void resetJournal() {
    journal.resetPolicy();
  }

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  private static KeyValueCommand put(long expectedVersion, TestProbe<KeyValueReply> replies) {
    KeyValueWriter writer = new KeyValueWriter(new NodeId("ab".repeat(32)), 1);
    return new KeyValueCommand.Put(
        "key", new byte[1], expectedVersion, writer, Cause.of("ada", "put"), replies.ref());
  }

  @Test
  void store_decidesWaitingWritesInOrder_andShowsNoneBeforeItIsStored() {
    TestProbe<KeyValueReply> replies = ACTORS.createTestProbe();
    ActorRef<KeyValueCommand> store =
        ACTORS.spawn(KeyValueActor.create("c", InstantSource.system(), () -> 0));
    store.tell(put(0, replies));
    var _ = writes.next();
    List.of(
            put(1, replies),
            put(1, replies),
            put(2, replies),
            new KeyValueCommand.Get("key", replies.ref()))
        .forEach(store::tell);
    writes.store();
    replies.expectMessage(new KeyValueReply.Written(1));

    assertThat(writes.next()).hasSize(2);
    replies.expectNoMessage(Duration.ofMillis(50));
    writes.store();

    replies.expectMessage(new KeyValueReply.Written(2));
    replies.expectMessage(new KeyValueReply.Conflict(2));
    replies.expectMessage(new KeyValueReply.Written(3));
    replies.expectMessageClass(KeyValueReply.Found.class);
  }

  @Test
  void batch_whoseWriteFails_isNeitherAnsweredNorRepeated_andTheNextFollows() {
    TestProbe<Appended> replies = ACTORS.createTestProbe();
    ActorRef<Command> log = ACTORS.spawn(ComponentAuditActor.create("c/n", InstantSource.system()));
    Supplier<Command> append =
        () -> new Command.Append(new Recorded("type", 1, new byte[1]), replies.ref());
    log.tell(append.get());
    var _ = writes.next();
    Stream.generate(append).limit(18).forEach(log::tell);
    writes.store();
    assertThat(writes.next()).hasSize(16);

    writes.fail();

    assertThat(writes.next()).hasSize(2);
    writes.store();
    assertThat(replies.receiveSeveralMessages(3))
        .extracting(Appended::number)
        .containsExactly(1L, 2L, 3L);
    log.tell(append.get());
    assertThat(writes.next()).hasSize(1);
    writes.store();
    replies.expectMessage(new Appended(4));
  }
}
