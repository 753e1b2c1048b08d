package io.mycelium.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.runtime.memory.MemoryLimits;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class MemoryDefaultsTest {
  @Test
  void limits_withAHeapInPercent_followTheHeap() {
    MemoryLimits limits = limits("50%");

    assertThat(List.of(limits.hardBytes(), limits.softBytes(), limits.targetBytes()))
        .containsExactly(1_000_000_000L, 800_000_000L, 750_000_000L);
  }

  @Test
  void limits_withAFixedHeap_stayAsReleased() {
    assertThat(List.of(limits(null).hardBytes(), limits("2g").hardBytes()))
        .containsOnly(256L << 20);
  }

  private static MemoryLimits limits(@Nullable String heap) {
    return MemorySettings.from(
            MemoryDefaults.of(heap, 2_000_000_000L).withFallback(ConfigFactory.load()))
        .limits();
  }
}
