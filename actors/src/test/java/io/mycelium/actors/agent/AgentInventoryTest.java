package io.mycelium.actors.agent;

import static io.mycelium.actors.agent.FakeBundles.ONE;
import static io.mycelium.actors.agent.FakeBundles.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.api.ComponentId;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.fetch.BundleException;
import io.mycelium.runtime.lifecycle.CachedVersion;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** What the hands say of a component when its instance asks. */
class AgentInventoryTest {
  private static final ActorTestKit KIT = ActorTestKit.create(ManualTime.config());
  private static final ComponentId COUNTER = new ComponentId("counter");

  private static final ManualTime TIME = ManualTime.get(KIT.system());

  private final TestProbe<ComponentId> called = KIT.createTestProbe(ComponentId.class);
  private final PlainManager plain = new PlainManager();
  private final FakeBundles bundles = plain.bundles;
  private final AtomicReference<AgentReport.@Nullable EndedNode> ended = new AtomicReference<>();
  private final TestProbe<AgentReport> brain = KIT.createTestProbe(AgentReport.class);

  /** Looks at once what is on the disk; each test has one, for all of them call instances. */
  private ActorRef<DynamicComponentManager.Message> manager() {
    plain.lastEnd = component -> Optional.ofNullable(ended.getAndSet(null));
    plain.stocked = called.ref()::tell;
    return KIT.spawn(plain.behavior());
  }

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void inventory_listsWorkingSlotsAndHoldings() {
    bundles.cached = true;
    ActorRef<DynamicComponentManager.Message> manager = manager();
    manager.tell(
        new DynamicComponentManager.Order(
            new AgentCommand.Ensure(COUNTER, ONE, ROOT, 1, Isolation.LAYER, 1, brain.ref())));
    brain.expectMessageClass(AgentReport.Loaded.class);
    manager.tell(
        new DynamicComponentManager.Order(new AgentCommand.Inventory(COUNTER, 1, brain.ref())));
    AgentReport.InventoryIs inventory = brain.expectMessageClass(AgentReport.InventoryIs.class);
    assertThat(inventory.loaded()).hasSize(1);
    assertThat(inventory.holdings()).containsExactly(new CachedVersion(ONE, ROOT, 10));
  }

  @Test
  void inventory_saysFirstThatTheComponentEndedTheNode_andSaysItOnce() {
    AgentReport.EndedNode end = new AgentReport.EndedNode(ONE, 1, "by demo.Main.run");
    ended.set(end);
    ActorRef<DynamicComponentManager.Message> manager = manager();
    for (int i = 0; i < 2; i++) {
      manager.tell(
          new DynamicComponentManager.Order(new AgentCommand.Inventory(COUNTER, 1, brain.ref())));
    }
    brain.expectMessage(end);
    brain.expectMessageClass(AgentReport.InventoryIs.class);
    brain.expectMessageClass(AgentReport.InventoryIs.class);
  }

  @Test
  void inventory_thatCannotBeTaken_isNotReportedAsEmpty() {
    bundles.failure = new BundleException(BundleException.Kind.UNAVAILABLE, "the disk is gone");
    ActorRef<DynamicComponentManager.Message> manager = manager();
    manager.tell(
        new DynamicComponentManager.Order(new AgentCommand.Inventory(COUNTER, 1, brain.ref())));
    brain.expectNoMessage();
  }

  /** An instance that was told of the start while it was elsewhere sleeps once it is home. */
  @Test
  void instance_ofABundleOnTheDisk_isCalledUntilItAsks() {
    bundles.cached = true;
    ActorRef<DynamicComponentManager.Message> started = manager();
    for (int calls = 1; calls <= 3; calls++) {
      TIME.timePasses(StartupReconciler.EVERY);
      called.expectMessage(COUNTER);
    }

    started.tell(
        new DynamicComponentManager.Order(new AgentCommand.Inventory(COUNTER, 1, brain.ref())));
    brain.expectMessageClass(AgentReport.InventoryIs.class);
    TIME.expectNoMessageFor(StartupReconciler.EVERY.multipliedBy(3), called);
  }

  @Test
  void instances_areCalled_onceTheDiskCanBeRead() {
    bundles.cached = true;
    bundles.failure = new BundleException(BundleException.Kind.UNAVAILABLE, "the disk is slow");
    manager();
    TIME.expectNoMessageFor(StartupReconciler.EVERY, called);

    bundles.failure = null;
    ComponentId found =
        called.awaitAssert(
            () -> {
              TIME.timePasses(StartupReconciler.EVERY);
              return called.receiveMessage(Duration.ofMillis(100));
            });
    assertThat(found).isEqualTo(COUNTER);
  }
}
