package io.mycelium.actors.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class AwaitingEndTest {
  private static final ActorTestKit ACTORS = ActorTestKit.create();
  private static final TaskReply EARLY = new TaskReply.Unknown(Tasks.TASK);
  private static final TaskReply END =
      new TaskReply.Accepted(Tasks.TASK, TaskReply.Phase.FAILED, 1);

  private final AwaitingEnd awaiting = new AwaitingEnd();
  private final TestProbe<TaskReply> resident = ACTORS.createTestProbe();

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void actor_followedByManyAsks_stillHearsTheEnd() {
    awaiting.add(resident.ref(), () -> EARLY);
    TestProbe<ActorRef<TaskReply>> entity = ACTORS.createTestProbe();
    List<CompletionStage<TaskReply>> asks = new ArrayList<>();
    for (int i = 0; i < 2 * TaskActor.MAX_AWAITING; i++) {
      asks.add(
          AskPattern.<ActorRef<TaskReply>, TaskReply>ask(
              entity.ref(), replyTo -> replyTo, Duration.ofMinutes(1), ACTORS.scheduler()));
      awaiting.add(entity.receiveMessage(), () -> EARLY);
    }
    awaiting.answer(() -> END);

    resident.expectMessage(END);
    assertThat(asks.getFirst().toCompletableFuture().join()).isEqualTo(EARLY);
    assertThat(asks.getLast().toCompletableFuture().join()).isEqualTo(END);
  }

  @Test
  void actor_thatRepeatsItsRequest_takesOnePlace() {
    for (int i = 0; i <= TaskActor.MAX_AWAITING; i++) {
      awaiting.add(resident.ref(), () -> EARLY);
    }
    awaiting.answer(() -> END);

    resident.expectMessage(END);
    resident.expectNoMessage(Duration.ZERO);
  }
}
