package io.mycelium.machine.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.agent.slot.IsolationPolicy;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.distribution.cache.CacheScrubber;
import io.mycelium.distribution.cache.RetentionPolicy;
import io.mycelium.distribution.cache.RetentionRules;
import io.mycelium.distribution.source.ByteBudget;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.access.ProxySettings;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.runtime.confinement.ProcessLimits;
import io.mycelium.runtime.exec.ProgramSettings;
import io.mycelium.runtime.wasm.WasmLimits;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class NodeSettingsTest {
  private static final Duration TWO_HOURS = Duration.ofHours(2);

  private static final String NODE = "a1".repeat(32);

  private static NodeSettings with(String text) {
    return NodeSettings.from(
        ConfigFactory.parseString(text).withFallback(ConfigFactory.load()).resolve());
  }

  @Test
  void from_nothing_hasTheDefaults() {
    NodeSettings settings = with("");

    assertThat(settings.zone()).isEqualTo("local");
    assertThat(settings.programs().sandbox()).isEqualTo(ProgramSettings.Mode.REQUIRED);
    assertThat(settings.sources()).isEmpty();
    assertThat(settings.witnesses()).isEmpty();
    assertThat(settings.collectionInterval()).isEqualTo(Duration.ofSeconds(30));
    assertThat(settings.cache())
        .isEqualTo(
            new CacheSettings(
                10L << 30,
                RetentionRules.DEFAULT,
                new CacheScrubber.Pace(4 << 20, Duration.ofDays(1)),
                Duration.ofSeconds(30)));
    assertThat(settings.dataPlane())
        .isEqualTo(
            new DataPlaneSettings(
                DataPlaneSettings.Protection.TICKET, false, 0, Map.of(), Map.of()));
    assertThat(settings.heapInterval()).isEqualTo(Duration.ofHours(1));
    assertThat(settings.startLimit()).isEqualTo(Duration.ofMinutes(1));
    assertThat(settings.isolation()).isEqualTo(IsolationPolicy.NONE);
    assertThat(settings.processes()).isEqualTo(ProcessLimits.DEFAULTS);
    assertThat(settings.modules()).isEqualTo(WasmLimits.DEFAULTS);
    assertThat(settings.components()).isEqualTo(new ComponentValues(Map.of()));
  }

  @Test
  void from_everything_hasAllOfIt() {
    NodeSettings settings =
        with(
            """
            mycelium {
              zone = north
              sources = [
                "http://127.0.0.1:1/bundles/"
                {
                  url = "oci://registry.example/fleet"
                  ca = /etc/ca.pem, login = /etc/login, hosts = [cdn.example]
                  budget { max-bytes = 1 GiB, every = 1 d }
                }
              ]
              witnesses = ["https://auditor.example/fleet.head"]
              unload.collection-interval = 2s
              memory.measure-heap-every = 0
              cache {
                max-bytes = 1 MiB
                retain {
                  min-versions = 1
                  min-age = 2h
                  max-bytes = 4 MiB
                  min-copies = 3
                  components {
                    "demo.counter" { min-versions = 5, pin = true }
                    echo { max-bytes = 0 }
                  }
                }
                heal-after = 2h
                scrub { bytes-per-second = 1 KiB, every = 10m }
              }
              data-plane {
                transport = tls
                compression = zstd
                max-bytes-per-second = 2 MiB
                entitled {
                  "acme.*" { nodes = [%s], zones = [cellar] }
                  echo { nodes = [], zones = [attic] }
                }
                from-zones { "the attic" { max-bytes = 2 GiB, every = 1h } }
              }
              start-limit = 5s
              audit.checkpoint-every = 3s
              isolation {
                minimum = process
                components { "acme.x" = process }
                process {
                  default-memory = 64 MiB
                  max-memory = 256 MiB
                  start-limit = 6s
                  kill-limit = 7s
                  max-pids = 8
                  max-files = 100
                }
                wasm {
                  default-memory = 1 MiB
                  max-memory = 2 MiB
                  total-memory = 3 MiB
                  attempt-limit = 9s
                }
              }
              programs {
                max-running = 3
                total-memory = 5 MiB
                default-memory = 2 MiB
                max-disk = 7 MiB
                stop-grace = 4s
                sandbox = auto
                path = /opt/bin
                visible-paths = [/opt]
              }
            }\
            """
                .formatted(NODE));

    assertThat(settings)
        .isEqualTo(
            new NodeSettings(
                "north",
                List.of(
                    SourceSettings.of(URI.create("http://127.0.0.1:1/bundles/")),
                    new SourceSettings(
                        URI.create("oci://registry.example/fleet"),
                        Optional.of(Path.of("/etc/ca.pem")),
                        Optional.of(Path.of("/etc/login")),
                        Set.of("cdn.example"),
                        Optional.of(new ByteBudget.Limit(1 << 30, Duration.ofDays(1))))),
                List.of(SourceSettings.of(URI.create("https://auditor.example/fleet.head"))),
                new CacheSettings(
                    1 << 20,
                    new RetentionRules(
                        new RetentionPolicy(1, TWO_HOURS, false, 4 << 20),
                        Map.of(
                            new ComponentId("demo.counter"),
                            new RetentionPolicy(5, TWO_HOURS, true, 4 << 20),
                            new ComponentId("echo"),
                            new RetentionPolicy(1, TWO_HOURS, false, RetentionPolicy.UNLIMITED)),
                        3),
                    new CacheScrubber.Pace(1 << 10, Duration.ofMinutes(10)),
                    TWO_HOURS),
                new DataPlaneSettings(
                    DataPlaneSettings.Protection.TLS,
                    true,
                    2 << 20,
                    Map.of(
                        new NamePattern("acme.*"),
                        new DataPlaneSettings.Entitled(
                            List.of(new NodeId(NODE)), List.of("cellar")),
                        new NamePattern("echo"),
                        new DataPlaneSettings.Entitled(List.of(), List.of("attic"))),
                    Map.of("the attic", new ByteBudget.Limit(2L << 30, Duration.ofHours(1)))),
                Duration.ofSeconds(2),
                Duration.ZERO,
                Duration.ofSeconds(5),
                Duration.ofSeconds(3),
                new IsolationPolicy(
                    Isolation.PROCESS, Map.of(new ComponentId("acme.x"), Isolation.PROCESS)),
                new ProcessLimits(
                    64 << 20, 256 << 20, Duration.ofSeconds(6), Duration.ofSeconds(7), 8, 100),
                new WasmLimits(1 << 20, 2 << 20, 3 << 20, Duration.ofSeconds(9)),
                new ProgramSettings(
                    3,
                    5 << 20,
                    2 << 20,
                    7 << 20,
                    Duration.ofSeconds(4),
                    ProgramSettings.Mode.AUTO,
                    "/opt/bin",
                    List.of(Path.of("/opt")),
                    List.of()),
                new ComponentValues(Map.of())));
  }

  @Test
  void forNode_setsWhatIsForThatNodeAlone_andNothingElse() {
    Config all =
        ConfigFactory.parseString(
                """
                mycelium {
                  zone = attic
                  start-limit = 50s
                  nodes {
                    node-2 { zone = cellar, cache.retain.min-copies = 1 }
                    "node.3" { start-limit = 5s }
                  }
                }\
                """)
            .withFallback(ConfigFactory.load())
            .resolve();

    NodeSettings second = NodeSettings.from(MemberSettings.forNode("node-2", all));
    assertThat(second.zone()).isEqualTo("cellar");
    assertThat(second.cache().rules().minCopies()).isEqualTo(1);
    assertThat(second.startLimit()).isEqualTo(Duration.ofSeconds(50));
    assertThat(NodeSettings.from(MemberSettings.forNode("node.3", all)).startLimit())
        .isEqualTo(Duration.ofSeconds(5));
    assertThat(NodeSettings.from(MemberSettings.forNode("node-1", all)))
        .isEqualTo(NodeSettings.from(all));
  }

  @Test
  void from_whatCanNotBe_isRefusedByItsKey() {
    assertThatThrownBy(() -> with("mycelium.cache.max-bytes = 0"))
        .hasMessageContaining("mycelium.cache.max-bytes is 0");
    assertThatThrownBy(() -> with("mycelium.unload.collection-interval = 0s"))
        .hasMessageContaining("mycelium.unload.collection-interval is PT0S");
    assertThatThrownBy(() -> with("mycelium.cache.retain.min-versions = -1"))
        .hasMessageContaining("mycelium.cache.retain: min-versions=-1");
    assertThatThrownBy(() -> with("mycelium.cache.retain.components.a { min-version = 1 }"))
        .hasMessageContaining("mycelium.cache.retain.components.a has no setting 'min-version'");
    assertThatThrownBy(() -> with("mycelium.cache.retain.components.demo.counter { pin = true }"))
        .hasMessageContaining("quote a name that has dots");
    assertThatThrownBy(() -> with("mycelium.cache.scrub.bytes-per-second = 0"))
        .hasMessageContaining("mycelium.cache.scrub: bytes-per-second=0");
    assertThatThrownBy(() -> with("mycelium.start-limit = 0s"))
        .hasMessageContaining("mycelium.start-limit");
    assertThatThrownBy(() -> with("mycelium.data-plane.transport = smoke"))
        .hasMessageContaining("mycelium.data-plane.transport is 'smoke'");
    assertThatThrownBy(() -> with("mycelium.data-plane.compression = gzip"))
        .hasMessageContaining("mycelium.data-plane.compression is 'gzip'");
    assertThatThrownBy(() -> with("mycelium.data-plane.max-bytes-per-second = -1"))
        .hasMessageContaining("max-bytes-per-second");
    assertThatThrownBy(() -> with("mycelium.data-plane.entitled.acme.x { nodes = [] }"))
        .hasMessageContaining("mycelium.data-plane.entitled.acme is not like")
        .hasMessageContaining("in quotes");
    assertThatThrownBy(
            () -> with("mycelium.data-plane.from-zones.cellar { max-bytes = 0, every = 1d }"))
        .hasMessageContaining("mycelium.data-plane.from-zones.cellar is not like")
        .hasMessageContaining("a budget of 0 bytes");
    assertThatThrownBy(() -> with("mycelium.sources = [\"not an address\"]"))
        .hasMessageContaining("not an address");
    assertThatThrownBy(() -> with("mycelium.sources = [{url = \"http://x/\", cert = y}]"))
        .hasMessageContaining(
            "mycelium.sources: a source has [budget, ca, hosts, login, proxy, proxy-login, server, url] and no [cert]");
    assertThatThrownBy(() -> with("mycelium.isolation.minimum = jail"))
        .hasMessageContaining("mycelium.isolation.minimum: isolation 'jail'");
    assertThatThrownBy(() -> with("mycelium.isolation.process.max-memory = 1 MiB"))
        .hasMessageContaining("mycelium.isolation.process")
        .hasMessageContaining("max=1048576");
    assertThatThrownBy(() -> with("mycelium.isolation.wasm.max-memory = 64 KiB"))
        .hasMessageContaining("mycelium.isolation.wasm")
        .hasMessageContaining("max=65536");
  }

  @Test
  void source_withAProxyAndAServer_hasThem_andShowsNoSecret() {
    SourceSettings source =
        with("mycelium.sources = [{url = \"https://x/?sig=secret\", server = releases,"
                + " proxy = \"http://u:secret@proxy:3128\", proxy-login = /etc/proxy}]")
            .sources()
            .getFirst();

    assertThat(source.server()).contains("releases");
    assertThat(source.proxy())
        .isEqualTo(
            new ProxySettings(
                Optional.of("http://u:secret@proxy:3128"), Optional.of(Path.of("/etc/proxy"))));
    assertThat(source).hasToString("https://x/");
    assertThatThrownBy(() -> with("mycelium.sources = [\"https://u:se cret@x/\"]"))
        .hasMessageContaining("'https://x/' is not a URL");
  }
}
