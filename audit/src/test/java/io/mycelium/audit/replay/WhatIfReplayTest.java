package io.mycelium.audit.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.actors.instance.ComponentSettings;
import io.mycelium.fleet.api.Json;
import java.io.File;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WhatIfReplayTest {
  private final WrittenLog log = new WrittenLog();

  /** Components a and b take turns, and a is used twice more, after 200 s and 1,000 s. */
  @BeforeEach
  void use() {
    for (String component : List.of("a", "b")) {
      log.download(component, "t");
      log.load(component, "t");
      log.use(component, "t");
    }
    log.at(10);
    log.use("a", "t");
    log.use("b", "t");
    log.at(40);
    log.unload("a", "idle");
    log.unload("b", "idle");
    log.at(200);
    log.load("a", "t");
    log.use("a", "t");
    log.at(230);
    log.unload("a", "idle");
    log.at(640);
    log.expire("b");
    log.at(830);
    log.expire("a");
    log.at(1_000);
    log.download("a", "t");
    log.load("a", "t");
    log.use("a", "t");
  }

  /** Counts: downloads, their bytes, disk evictions, loads, reloads, memory evictions, refusals. */
  @ParameterizedTest
  @CsvSource({
    "'',  '',      '', 3 15000 2 4 2 0 0",
    "10m, 256MiB, 30s, 3 15000 2 4 2 0 0",
    "1m,  '',      '', 4 20000 3 4 2 0 0",
    "1h,  '',      '', 2 10000 0 4 2 0 0",
    "'',  '',      5m, 3 15000 2 3 1 0 0",
    "1h,  1536kib, '', 2 10000 0 6 4 3 0",
    "1h,  512KiB,  '', 2 10000 0 0 0 0 6"
  })
  void replay_underLimits_countsWhatTheyCost(
      String retention, String memory, String idleGrace, String expected) {
    JsonNode answer =
        Json.MAPPER.valueToTree(
            log.ask(
                AuditQuery.WhatIf.parse(retention, memory, idleGrace, WrittenLog.second(1_001))));

    assertThat(counts(answer, "recorded")).isEqualTo("3 15000 2 4 2 0 0");
    assertThat(counts(answer, "what-if")).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"much", "-1MiB", "100", "99999999TiB"})
  void memoryLimit_thatIsNoUsableSize_isRefused(String size) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> AuditQuery.WhatIf.parse("", size, "", WrittenLog.START))
        .withMessageContainingAll("'" + size + "'", "256MiB");
  }

  @Test
  void simulatedSettings_areTheDefaultsOfANode() {
    File ofMachine = new File("../machine/src/main/resources/reference.conf");
    Config defaults = ConfigFactory.load(ConfigFactory.parseFile(ofMachine));
    MemorySettings memory = MemorySettings.from(defaults);

    assertThat(SimulatedNode.IDLE_GRACE).isEqualTo(ComponentSettings.from(defaults).idleGrace());
    assertThat(SimulatedNode.MIN_RESIDENCY).isEqualTo(memory.limits().minResidency());
    assertThat(SimulatedNode.CHECK_INTERVAL).isEqualTo(memory.every());
  }

  private static String counts(JsonNode answer, String column) {
    return String.join(" ", answer.path("items").findValuesAsText(column));
  }
}
