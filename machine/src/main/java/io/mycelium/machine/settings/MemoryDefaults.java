package io.mycelium.machine.settings;

import com.sun.management.OperatingSystemMXBean;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.runtime.memory.MemoryLimits;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the defaults of the memory limits from the machine's memory and the heap. */
final class MemoryDefaults {
  private static final String HARD = "mycelium.memory.hard";
  private static final String SOFT = "mycelium.memory.soft";
  private static final String TARGET = "mycelium.memory.target";

  /** The hard limit of {@code reference.conf}. */
  private static final long MIN_BYTES = 256L << 20;

  private MemoryDefaults() {}

  /** The defaults for this JVM, which is one of so many nodes on its machine. */
  static Config ofProcess(int nodes, Config set) {
    // In a container, this is the limit of its control group.
    long machineBytes =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    long shareBytes = machineBytes / Math.max(1, nodes);
    return of(System.getenv("MYCELIUM_HEAP"), Runtime.getRuntime().maxMemory(), shareBytes, set)
        .withFallback(
            ConfigFactory.parseMap(Map.of("mycelium.programs.total-memory", shareBytes / 2)));
  }

  /**
   * A quarter of the node's share of the machine, but no more than the heap has room for. A heap
   * that is given in percent is such a share already, and components get half of it.
   *
   * @param set the operator's settings; a limit among them must stay in order with the other two
   */
  static Config of(@Nullable String heap, long heapBytes, long shareBytes, Config set) {
    if (heap != null && heap.endsWith("%")) {
      return limits(heapBytes / 2);
    }
    long hardBytes = Math.min(shareBytes / 4, heapBytes / 4 * 3);
    return hardBytes <= MIN_BYTES || Stream.of(HARD, SOFT, TARGET).anyMatch(set::hasPath)
        ? ConfigFactory.empty()
        : limits(hardBytes);
  }

  private static Config limits(long hardBytes) {
    MemoryLimits limits = MemorySettings.quota(hardBytes, Duration.ZERO);
    return ConfigFactory.parseMap(
        Map.of(HARD, limits.hardBytes(), SOFT, limits.softBytes(), TARGET, limits.targetBytes()));
  }
}
