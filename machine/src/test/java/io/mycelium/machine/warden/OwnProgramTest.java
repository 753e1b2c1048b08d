package io.mycelium.machine.warden;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.machine.warden.OwnProgram.MachineKind;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
final class OwnProgramTest {
  private static final Path NODE = Path.of("/fleet/nodes/node-1");

  @BeforeEach
  void nameACache() {
    System.setProperty(OwnProgram.CACHE_TO_USE, "/cache/startup.aot");
  }

  @AfterEach
  void forgetTheCache() {
    System.clearProperty(OwnProgram.CACHE_TO_USE);
  }

  @Test
  void node_mapsTheCache_unlessItIsAWorkers() {
    assertThat(caches(OwnProgram.node(NODE, false))).containsExactly("/cache/startup.aot");
    assertThat(caches(OwnProgram.node(NODE, true))).isEmpty();
  }

  @Test
  void warden_mapsACache_onlyIfItServesTheJournal() {
    assertThat(caches(OwnProgram.warden(List.of(), MachineKind.EMBEDDED_JOURNAL)))
        .containsExactly("/cache/warden.aot");
    assertThat(caches(OwnProgram.warden(List.of(), MachineKind.DATABASE))).isEmpty();
    assertThat(caches(OwnProgram.warden(List.of(), MachineKind.WORKER))).isEmpty();
  }

  private static List<String> caches(List<String> command) {
    return command.stream()
        .filter(flag -> flag.startsWith("-XX:AOTCache="))
        .map(flag -> flag.split("=", 2)[1])
        .toList();
  }
}
