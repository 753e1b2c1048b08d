package io.mycelium.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.runtime.memory.MemoryLimits;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lets the defaults of {@code mycelium.memory} follow a heap that follows a container's limit. */
final class MemoryDefaults {
  private MemoryDefaults() {}

  /** The defaults for this JVM. */
  static Config ofProcess() {
    return of(System.getenv("MYCELIUM_HEAP"), Runtime.getRuntime().maxMemory());
  }

  /** Half of the heap for components if the heap is given in percent, and otherwise no settings. */
  static Config of(@Nullable String heap, long heapBytes) {
    if (heap == null || !heap.endsWith("%")) {
      return ConfigFactory.empty();
    }
    MemoryLimits limits = MemorySettings.quota(heapBytes / 2, Duration.ZERO);
    return ConfigFactory.parseMap(
        Map.of(
            "mycelium.memory.hard", limits.hardBytes(),
            "mycelium.memory.soft", limits.softBytes(),
            "mycelium.memory.target", limits.targetBytes()));
  }
}
