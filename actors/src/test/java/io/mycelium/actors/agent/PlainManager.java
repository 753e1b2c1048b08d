package io.mycelium.actors.agent;

import io.mycelium.actors.agent.memory.MemoryPorts;
import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.api.ComponentId;
import io.mycelium.runtime.memory.MemoryLimits;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;

/** A component manager over a disk and slots of a test, which says what else it listens to. */
public final class PlainManager {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  public final FakeBundles bundles = new FakeBundles();
  public final FakeSlots slots = new FakeSlots();

  /** How often it looks at its memory. */
  Duration every = MINUTE;

  Consumer<MemoryReading> reading = any -> {};
  LastEnd lastEnd = LastEnd.NONE;
  Consumer<ComponentId> stocked = any -> {};

  public Behavior<DynamicComponentManager.Message> behavior() {
    return DynamicComponentManager.create(
        new DynamicComponentManager.Settings(
            bundles,
            slots,
            Runnable::run,
            () -> 1,
            MINUTE,
            lease -> {},
            seen -> {},
            new MemoryPorts(
                new MemorySettings(
                    new MemoryLimits(100, 150, 200, Duration.ZERO), Map.of(), every, MINUTE),
                (component, generation, reason) -> {},
                reading),
            lastEnd,
            stocked),
        () -> 0);
  }
}
