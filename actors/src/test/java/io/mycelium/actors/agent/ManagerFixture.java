package io.mycelium.actors.agent;

import static io.mycelium.actors.agent.FakeBundles.ONE;
import static io.mycelium.actors.agent.FakeBundles.ROOT;

import io.mycelium.actors.agent.memory.MemoryPorts;
import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.api.ComponentId;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.memory.MemoryLimits;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

/** A manager over fake bundles and slots, with manual time. */
abstract class ManagerFixture {
  static final ComponentId COUNTER = new ComponentId("counter");
  static final Duration LOOK = Duration.ofMinutes(10);

  /** Two slots of 77 bytes are more than the soft limit, three are more than the hard one. */
  static final MemoryLimits LIMITS = new MemoryLimits(100, 150, 200, Duration.ZERO);

  final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
  final ManualTime time = ManualTime.get(kit.system());
  final FakeBundles bundles = new FakeBundles();
  final FakeSlots slots = new FakeSlots();
  final Queue<String> evicted = new ConcurrentLinkedQueue<>();
  final AtomicReference<@Nullable MemoryReading> reading = new AtomicReference<>();
  final AtomicLong nanos = new AtomicLong();
  final TestProbe<AgentReport> brain = kit.createTestProbe(AgentReport.class);
  final ActorRef<DynamicComponentManager.Message> manager = manager(Runnable::run);

  ActorRef<DynamicComponentManager.Message> manager(Executor blocking) {
    return kit.spawn(
        DynamicComponentManager.create(
            new DynamicComponentManager.Settings(
                bundles,
                slots,
                blocking,
                () -> 1,
                Duration.ofSeconds(5),
                lease -> {},
                seen -> {},
                new MemoryPorts(
                    new MemorySettings(LIMITS, Map.of("p", 100L), LOOK, Duration.ofSeconds(60)),
                    (component, generation, reason) ->
                        evicted.add(component + "#" + generation + " " + reason),
                    reading::set),
                LastEnd.NONE,
                component -> {}),
            nanos::get));
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  void ensure(long generation, long writer) {
    manager.tell(
        new DynamicComponentManager.Order(
            new AgentCommand.Ensure(
                COUNTER, ONE, ROOT, generation, Isolation.LAYER, writer, brain.ref())));
  }

  void unload(long generation) {
    manager.tell(
        new DynamicComponentManager.Order(
            new AgentCommand.Unload(COUNTER, generation, Duration.ofSeconds(1), 1, brain.ref())));
  }
}
