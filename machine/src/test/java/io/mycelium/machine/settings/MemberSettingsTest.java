package io.mycelium.machine.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.actors.instance.ComponentSettings;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.NodeIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MemberSettingsTest {
  private static final SecureRandom RANDOM = new SecureRandom();

  @TempDir private Path folder;

  private Config with(String operator) throws IOException {
    FleetAuthority authority =
        FleetAuthority.create("garden", InstantSource.system().instant(), RANDOM);
    KeyPair keys = FleetAuthority.newKeyPair(RANDOM);
    NodeIdentity identity =
        new NodeIdentity(
            authority.fleet(),
            keys.getPrivate(),
            authority.admit(
                keys.getPublic(), "127.0.0.1", InstantSource.system().instant(), RANDOM),
            authority.certificate());
    Path file = Files.writeString(folder.resolve("mycelium.conf"), operator);
    return new MemberSettings(
            "node-1", identity, NodeAddress.loopback("127.0.0.1"), folder.resolve("journal"), file)
        .config();
  }

  private String transport(String operator) throws IOException {
    return with(operator).getString("mycelium.data-plane.transport");
  }

  @Test
  void value_thatAnOptionalSubstitutionMayOverride_isRead() throws IOException {
    String twice = "mycelium.data-plane.transport = tls\nmycelium.data-plane.transport = ${?%s}";

    assertThat(transport(twice.formatted("MYCELIUM_NOT_SET"))).isEqualTo("tls");
    assertThat(OperatorFile.readSet(folder.resolve("mycelium.conf")).entrySet()).hasSize(1);
    assertThat(transport(twice.formatted("mycelium.profile"))).isEqualTo("local");
  }

  @Test
  void profile_decidesWhatGoesAroundTheDataPlane_untilTheOperatorDoes() throws IOException {
    assertThat(transport("")).isEqualTo("ticket");
    assertThat(transport("mycelium.profile = lan")).isEqualTo("tls");
    assertThat(transport("mycelium.profile = wan")).isEqualTo("tls");
    assertThat(with("mycelium.profile = wan").getString("mycelium.data-plane.compression"))
        .isEqualTo("zstd");
    assertThat(transport("mycelium { profile = lan, data-plane.transport = ticket }"))
        .isEqualTo("ticket");
  }

  @Test
  void profile_ofDistantMachines_givesThemTime() throws IOException {
    String key = "pekko.cluster.split-brain-resolver.stable-after";
    assertThat(with("").getDuration(key)).isEqualTo(Duration.ofSeconds(7));
    assertThat(with("mycelium.profile = lan").getDuration(key)).isEqualTo(Duration.ofSeconds(10));
    assertThat(with("mycelium.profile = wan").getDuration(key)).isEqualTo(Duration.ofSeconds(20));
  }

  @Test
  void setting_thatThereIsNot_isRefusedWithThoseThatThereAre() throws IOException {
    assertThatThrownBy(() -> with("mycelium.zone = a\nmycelium.memroy.hard = 5"))
        .hasMessageStartingWith(folder.resolve("mycelium.conf") + ": 2: ")
        .hasMessageContaining(
            "no setting 'mycelium.memroy'; possible here: api, audit, cache, capabilities")
        .hasMessageContaining(", memory, nodes, ");
    assertThatThrownBy(() -> with("mycelium.cache.retain.min-version = 5"))
        .hasMessageContaining("no setting 'mycelium.cache.retain.min-version'")
        .hasMessageContaining("min-versions");
    assertThatThrownBy(() -> with("mycelium.nodes.node-2 { memory.hrad = 5 }"))
        .hasMessageContaining("no setting 'mycelium.nodes.node-2.memory.hrad'");
    assertThatThrownBy(() -> with("memory.hard = 5"))
        .hasMessageContaining("no setting 'memory'; possible here: mycelium, pekko");

    String names =
        """
        mycelium {
          configuration { "acme.x" { a.b = c } }
          memory.publishers { "3fa9" = 64 MiB }
          nodes.node-2 { zone = ${mycelium.zone}, configuration.x.y = z }
        }
        pekko.cluster.failure-detector.other = 1
        """;
    assertThat(with(names).getString("mycelium.nodes.node-2.zone")).isEqualTo("local");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mycelium.memory.hard",
        "mycelium.memory.publishers.x",
        "mycelium.memory.measure-heap-every",
        "mycelium.instance.idle-grace",
        "mycelium.cache.max-bytes",
        "mycelium.cache.retain.pin",
        "mycelium.cache.retain.components.x.min-age",
        "mycelium.cache.scrub.every",
        "mycelium.data-plane.max-bytes-per-second",
        "mycelium.isolation.process.max-pids",
        "mycelium.isolation.wasm.attempt-limit",
        "mycelium.sources",
        "mycelium.start-limit",
      })
  void value_thatIsWrong_isRefusedWithItsWholeKey(String key) throws IOException {
    Config config = with(key + " = much");
    assertThatThrownBy(
            () -> {
              var _ = NodeSettings.from(config);
              var _ = MemorySettings.from(config);
              var _ = ComponentSettings.from(config);
            })
        .hasMessageStartingWith(folder.resolve("mycelium.conf") + ": 1: ")
        .hasMessageContaining(key);
  }

  @Test
  void profile_thatIsNone_isRefused() {
    assertThatThrownBy(() -> with("mycelium.profile = moon"))
        .hasMessage("mycelium.profile: profile 'moon' is none of 'local', 'lan' and 'wan'");
  }
}
