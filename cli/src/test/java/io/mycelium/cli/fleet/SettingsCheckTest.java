package io.mycelium.cli.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.machine.identity.FleetDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SettingsCheckTest {
  private final Path root;

  SettingsCheckTest(@TempDir Path root) {
    this.root = root;
  }

  private void found() {
    SecureRandom random = new SecureRandom();
    FleetDirectory.openOrFound(root, InstantSource.system(), random)
        .admit("node-1", InstantSource.system(), random);
  }

  private Optional<String> problem(String settings) throws IOException {
    Files.writeString(root.resolve("mycelium.conf"), settings);
    return SettingsCheck.problem(root);
  }

  @Test
  void settings_ofAFleet_areReadAsItsNodesWould() throws IOException {
    found();

    assertThat(problem("\uFEFFmycelium.zone = east\r\n")).isEmpty();
    for (String wrong :
        List.of(
            "zoen = a",
            "profile = moon",
            "start-limit = soon",
            "instance.lease-ttl = 1ms",
            "tasks.max-waiting = many",
            "memory.hard = much",
            "oidc.issuer = nowhere",
            "journal.readers = 0",
            "nodes.node-1.start-limit = 0s")) {
      assertThat(problem("mycelium." + wrong))
          .as(wrong)
          .get()
          .asString()
          .contains(wrong.replaceAll(".*\\.| = .*", ""));
    }
    assertThat(problem("mycelium {")).isPresent();
  }

  @Test
  void startLimit_isThatOfTheNode_andUnknownIfASettingIsWrong() throws IOException {
    found();

    assertThat(problem("mycelium.nodes.node-1.start-limit = 7m")).isEmpty();
    assertThat(SettingsCheck.longestStartLimit(root)).contains(Duration.ofMinutes(7));

    assertThat(problem("mycelium {")).isPresent();
    assertThat(SettingsCheck.longestStartLimit(root)).isEmpty();
  }

  @Test
  void sandbox_writtenOut_isNoDefault() throws IOException {
    found();
    FleetDirectory fleet = FleetDirectory.open(root).orElseThrow();
    assertThat(SandboxCheck.isDefault(SettingsCheck.ofNode(fleet, "node-1"))).isTrue();

    assertThat(problem("mycelium.nodes.node-1.programs.sandbox = required")).isEmpty();

    assertThat(SandboxCheck.isDefault(SettingsCheck.ofNode(fleet, "node-1"))).isFalse();
  }

  @Test
  void settings_beforeTheFirstStart_areReadToo() throws IOException {
    assertThat(SettingsCheck.problem(root)).isEmpty();
    assertThat(problem("mycelium.start-limit = soon")).get().asString().contains("start-limit");

    assertThat(problem("mycelium.start-limit = 7m")).isEmpty();
    assertThat(SettingsCheck.longestStartLimit(root)).contains(Duration.ofMinutes(7));
  }
}
