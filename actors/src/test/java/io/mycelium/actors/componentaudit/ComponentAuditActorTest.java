package io.mycelium.actors.componentaudit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.componentaudit.ComponentAuditActor.Appended;
import io.mycelium.actors.componentaudit.ComponentAuditActor.Command;
import io.mycelium.actors.componentaudit.ComponentAuditActor.Recorded;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.RoundTrips;
import java.time.InstantSource;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

final class ComponentAuditActorTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final Recorded EVENT = new Recorded("started", 1, new byte[] {1});

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void append_afterARecovery_continuesTheNumbers() {
    var replies = ACTORS.createTestProbe(Appended.class);
    for (long number = 1; number <= 3; number++) {
      ActorRef<Command> entity =
          ACTORS.spawn(ComponentAuditActor.create("a/b", InstantSource.system()));
      entity.tell(new Command.Append(EVENT, replies.getRef()));
      assertThat(replies.receiveMessage()).isEqualTo(new Appended(number));
      entity.tell(new Command.Stop());
      replies.expectTerminated(entity);
    }
  }

  @Test
  void messages_onTheWire_keepTheirStoredForm() {
    var replies = ACTORS.createTestProbe(Appended.class);
    RoundTrips.verify(
        ACTORS.system(),
        Command.class,
        List.of(new Command.Append(EVENT, replies.getRef()), new Command.Stop()));
    RoundTrips.verify(ACTORS.system(), Appended.class, List.of(new Appended(1)));
  }
}
