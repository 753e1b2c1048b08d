package io.mycelium.actors.agent;

import static io.mycelium.actors.agent.FakeBundles.ONE;
import static io.mycelium.actors.agent.FakeBundles.RETENTION;
import static io.mycelium.actors.agent.FakeBundles.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.agent.fetch.KeyedSerialExecutor;
import io.mycelium.actors.agent.slot.HeldSlot;
import io.mycelium.actors.agent.slot.SlotTable;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.api.ComponentId;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.memory.SlotKey;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.FishingOutcomes;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** A bundle that its instances want to go. */
class RemovalsTest {
  private static final ActorTestKit KIT = ActorTestKit.create(ManualTime.config());
  private static final ManualTime TIME = ManualTime.get(KIT.system());
  private static final String LAST = "1 other nodes have it, min-copies is 2";

  private final FakeBundles bundles = new FakeBundles();
  private final SlotTable slots = new SlotTable(bundles.uses());
  private final TestProbe<Object> told = KIT.createTestProbe(Object.class);
  private final TestProbe<AgentReport> brain = KIT.createTestProbe(AgentReport.class);
  private final TestProbe<AgentReport> other = KIT.createTestProbe(AgentReport.class);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private Behavior<Object> removals() {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  Removals<Object> removals =
                      new Removals<>(
                          context,
                          timers,
                          step -> step,
                          new Removals.Disk(
                              bundles, new KeyedSerialExecutor(Runnable::run), slots));
                  return Behaviors.receiveMessage(
                      message -> {
                        switch (message) {
                          case AgentCommand.Remove order -> removals.order(order);
                          case AgentCommand.Fetch order ->
                              removals.callOff(order.component(), order.version(), order.root());
                          case Removals.Step step -> removals.on(step);
                          default -> throw new IllegalArgumentException(message.toString());
                        }
                        told.ref().tell(message);
                        return Behaviors.same();
                      });
                }));
  }

  private void order(ActorRef<Object> removals, String component, TestProbe<AgentReport> instance) {
    removals.tell(
        new AgentCommand.Remove(new ComponentId(component), ONE, ROOT, 1, instance.ref()));
  }

  /** Time may pass when a timer is set. */
  private void awaitTimer() {
    told.fishForMessage(
        Duration.ofSeconds(10),
        message ->
            message instanceof Removals.Step.Retained
                ? FishingOutcomes.complete()
                : FishingOutcomes.continueAndIgnore());
  }

  @Test
  void bundle_ofTheLastCopies_staysBeyondItsRetention_untilOthersHaveIt() {
    bundles.cached = true;
    bundles.left = Duration.ZERO;
    bundles.kept = Optional.of(LAST);
    order(KIT.spawn(removals()), "counter", brain);
    AgentReport stays =
        new AgentReport.Kept(ONE, ROOT, Removals.RETENTION_IS_OVER + ", but " + LAST);

    brain.expectMessage(stays);
    TIME.timePasses(Removals.KEPT.minusSeconds(1));
    brain.expectNoMessage();
    TIME.timePasses(Duration.ofSeconds(1));
    brain.expectMessage(stays);
    assertThat(bundles.cached).isTrue();

    bundles.kept = Optional.empty();
    TIME.timePasses(Removals.KEPT);
    brain.expectMessage(new AgentReport.Removed(ONE, ROOT, 10, Removals.RETENTION_IS_OVER));
  }

  @Test
  void bundle_ofTwoComponents_goesOnce_andBothHearOfIt() {
    bundles.cached = true;
    ActorRef<Object> removals = KIT.spawn(removals());
    order(removals, "counter", brain);
    awaitTimer();
    bundles.left = RETENTION;
    order(removals, "echo", other);
    awaitTimer();
    TIME.timePasses(RETENTION);

    AgentReport gone = new AgentReport.Removed(ONE, ROOT, 10, Removals.RETENTION_IS_OVER);
    brain.expectMessage(gone);
    other.expectMessage(gone);
  }

  @Test
  void bundle_thatAnotherComponentUses_stays_andGoesWhenThatHasEnded() {
    bundles.cached = true;
    SlotKey key = new SlotKey(new ComponentId("echo"), 1);
    slots.put(key, new HeldSlot(new Wanted(new ComponentId("echo"), ONE, ROOT, 1), other.ref(), 0));
    order(KIT.spawn(removals()), "counter", brain);
    told.expectMessageClass(AgentCommand.Remove.class);
    TIME.timePasses(Removals.KEPT);
    told.expectMessageClass(Removals.Step.Due.class);
    assertThat(bundles.asked).as("its retention begins when nobody uses it").isEmpty();

    slots.remove(key);
    TIME.timePasses(Removals.KEPT);
    awaitTimer();
    assertThat(bundles.cached).isTrue();
    TIME.timePasses(RETENTION);
    brain.expectMessage(new AgentReport.Removed(ONE, ROOT, 10, Removals.RETENTION_IS_OVER));
  }

  @Test
  void bundle_thatAnotherComponentHasFetched_staysForItsWholeRetentionAgain() {
    bundles.cached = true;
    ActorRef<Object> removals = KIT.spawn(removals());
    order(removals, "counter", brain);
    awaitTimer();
    bundles.left = RETENTION;
    removals.tell(new AgentCommand.Fetch(new ComponentId("echo"), ONE, ROOT, 1, other.ref()));
    told.expectMessageClass(AgentCommand.Fetch.class);
    TIME.timePasses(RETENTION);
    awaitTimer();
    brain.expectNoMessage();

    TIME.timePasses(RETENTION);
    brain.expectMessage(new AgentReport.Removed(ONE, ROOT, 10, Removals.RETENTION_IS_OVER));
  }
}
