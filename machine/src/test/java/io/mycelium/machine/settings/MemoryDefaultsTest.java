package io.mycelium.machine.settings;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.runtime.memory.MemoryLimits;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemoryDefaultsTest {
  @Test
  void limits_withAHeapInPercent_followTheHeap() {
    MemoryLimits limits =
        limits(MemoryDefaults.of("50%", 2_000_000_000L, 0, ConfigFactory.empty()));

    assertThat(List.of(limits.hardBytes(), limits.softBytes(), limits.targetBytes()))
        .containsExactly(1_000_000_000L, 800_000_000L, 750_000_000L);
  }

  @ParameterizedTest
  @CsvSource({
    "496, 8192, 372",
    "496, 1280, 320",
    "496, 512, 256",
    "192, 8192, 256",
    "2048, 4096, 1024"
  })
  void hardLimit_withAFixedHeap_followsTheMachineAsFarAsTheHeapAllows(
      long heapMib, long shareMib, long hardMib) {
    Config defaults = MemoryDefaults.of(null, heapMib << 20, shareMib << 20, ConfigFactory.empty());

    assertThat(limits(defaults).hardBytes()).isEqualTo(hardMib << 20);
  }

  @ParameterizedTest
  @CsvSource({"hard = 256 MiB", "soft = 240 MiB", "target = 100 MiB"})
  void limits_ofWhichTheOperatorSetsOne_stayAsReleased(String setting) {
    Config set = ConfigFactory.parseString("mycelium.memory." + setting);

    assertThat(limits(set.withFallback(MemoryDefaults.of(null, 1L << 30, 1L << 34, set))))
        .isEqualTo(limits(set));
  }

  private static MemoryLimits limits(Config config) {
    return MemorySettings.from(config.withFallback(ConfigFactory.load())).limits();
  }
}
