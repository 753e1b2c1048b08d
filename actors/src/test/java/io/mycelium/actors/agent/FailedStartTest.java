package io.mycelium.actors.agent;

import static org.awaitility.Awaitility.await;

import io.mycelium.actors.agent.slot.SlotException;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.api.ComponentId;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.lifecycle.LoadStage;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a start leaves behind that then fails is told and counted as the leak of a slot is. */
class FailedStartTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final ActorTestKit kit = ActorTestKit.create();
  private final PlainManager plain = new PlainManager();
  private final FakeSlots slots = plain.slots;
  private final AtomicLong leakedBytes = new AtomicLong();
  private final TestProbe<AgentReport> brain = kit.createTestProbe(AgentReport.class);
  private final ActorRef<DynamicComponentManager.Message> manager = manager();

  private ActorRef<DynamicComponentManager.Message> manager() {
    plain.bundles.cached = true;
    plain.every = Duration.ofMillis(20);
    plain.reading = reading -> leakedBytes.set(reading.leakedBytes());
    return kit.spawn(plain.behavior());
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private void starts(boolean stalled) {
    slots.failure = new SlotException("no disk", stalled, new Slots.Left(slots.slot(1), 55));
    ordered();
  }

  private void ordered() {
    manager.tell(
        new DynamicComponentManager.Order(
            new AgentCommand.Ensure(
                new ComponentId("counter"),
                FakeBundles.ONE,
                FakeBundles.ROOT,
                1,
                Isolation.LAYER,
                1,
                brain.ref())));
  }

  private void awaitLeaked(long bytes) {
    await().atMost(PATIENCE).until(() -> leakedBytes.get() == bytes);
  }

  @Test
  void start_thatFails_isToldAtOnce_andItsLeakWhenThatIsProven() {
    starts(false);
    brain.expectMessage(new AgentReport.LoadFailed(1, LoadStage.LOAD, "no disk", false));
    slots.proof(1).complete(new Slots.Proof.Leaked("thread 'x'"));

    brain.expectMessage(new AgentReport.Leaked(1, "thread 'x'"));
    awaitLeaked(55);
    slots.gone.complete(null);
    awaitLeaked(0);
  }

  @Test
  void start_thatStalls_isHeldAgainstItOnce_andItsMemoryCounts() {
    starts(true);
    brain.expectMessageClass(AgentReport.Stalled.class);
    brain.expectMessageClass(AgentReport.LoadFailed.class);
    slots.proof(1).complete(new Slots.Proof.Leaked("thread 'x'"));

    awaitLeaked(55);
    brain.expectNoMessage();
  }

  @Test
  void start_thatCantBeHere_isRefusedBeforeAnythingIsFetched() {
    plain.bundles.cached = false;
    slots.refusal = "it is encrypted";
    ordered();

    brain.expectMessage(
        new AgentReport.LoadFailed(1, LoadStage.UNENTITLED, "it is encrypted", false));
  }
}
