package io.mycelium.actors.agent.slot;

import io.mycelium.actors.agent.DynamicComponentManager;
import io.mycelium.actors.agent.FakeBundles;
import io.mycelium.actors.agent.FakeSlots;
import io.mycelium.actors.agent.PlainManager;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Isolation;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The hands pass on whether a slot wants to be asked before it is replaced, and what it answers.
 */
class DeferQuestionTest {
  private static final ComponentId COUNTER = new ComponentId("counter");
  private static final Version NEXT = Version.parse("2.0.0");

  private final ActorTestKit kit = ActorTestKit.create();
  private final PlainManager plain = new PlainManager();
  private final FakeBundles bundles = plain.bundles;
  private final FakeSlots slots = plain.slots;
  private final TestProbe<AgentReport> brain = kit.createTestProbe(AgentReport.class);
  private final ActorRef<DynamicComponentManager.Message> manager = kit.spawn(plain.behavior());

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private void order(AgentCommand command) {
    manager.tell(new DynamicComponentManager.Order(command));
  }

  private void askDefer(long generation) {
    order(new AgentCommand.AskDefer(COUNTER, generation, NEXT, 1, brain.ref()));
  }

  @Test
  void slot_thatWantsToBeAsked_saysSoBeforeItWorks_andAnswersBounded() {
    bundles.cached = true;
    slots.defers = Duration.ofDays(9);
    order(
        new AgentCommand.Ensure(
            COUNTER, FakeBundles.ONE, FakeBundles.ROOT, 1, Isolation.LAYER, 1, brain.ref()));
    brain.expectMessage(new AgentReport.MayDefer(1));
    brain.expectMessageClass(AgentReport.Loaded.class);
    order(new AgentCommand.Inventory(COUNTER, 1, brain.ref()));
    brain.expectMessage(new AgentReport.MayDefer(1));
    brain.expectMessageClass(AgentReport.InventoryIs.class);

    askDefer(1);
    brain.expectMessage(new AgentReport.DeferAnswered(1, NEXT, 60_000));
    slots.defers = null;
    askDefer(1);
    brain.expectMessage(new AgentReport.DeferAnswered(1, NEXT, 0));
    askDefer(7);
    brain.expectMessage(new AgentReport.DeferAnswered(7, NEXT, 0));
  }
}
