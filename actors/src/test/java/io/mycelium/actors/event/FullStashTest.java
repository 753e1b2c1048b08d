package io.mycelium.actors.event;

import java.time.InstantSource;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All entities share the stash settings, so one stands for all. */
@Tag("slow")
class FullStashTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  /** Stashes every addition. */
  private static final class Stashing extends AuditedEntity<Tally.Command, Tally.Event, Long> {
    Stashing() {
      super(PersistenceId.ofUniqueId("stashing"), Tally.EVENTS, InstantSource.system());
    }

    @Override
    protected Long empty() {
      return 0L;
    }

    @Override
    protected Long after(Long state, Tally.Event event) {
      return state;
    }

    @Override
    protected Cause causeOf(Tally.Command command) {
      return Cause.of("test", "stash");
    }

    @Override
    protected Decision<Tally.Event, Long> decide(Long state, Tally.Command command) {
      return command instanceof Tally.Command.Writer(var replyTo)
          ? Decision.reply(replyTo::tell, new Tally.Total(writer()))
          : Decision.stash();
    }
  }

  @Test
  void entity_withAFullStash_dropsCommandsAndGoesOn() {
    int capacity =
        ACTORS.system().settings().config().getInt("pekko.persistence.typed.stash-capacity");
    TestProbe<Tally.Total> replies = ACTORS.createTestProbe();
    ActorRef<Tally.Command> entity = ACTORS.spawn(new Stashing());
    entity.tell(new Tally.Command.Writer(replies.ref()));
    replies.expectMessage(new Tally.Total(1));

    for (int i = 0; i <= capacity; i++) {
      entity.tell(new Tally.Command.Add(1, Cause.of("test", "add"), replies.ref()));
    }
    entity.tell(new Tally.Command.Writer(replies.ref()));

    replies.expectMessage(new Tally.Total(1));
  }
}
