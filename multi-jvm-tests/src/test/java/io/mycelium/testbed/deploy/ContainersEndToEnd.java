package io.mycelium.testbed.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.Network;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.support.DeployFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The three nodes of the compose file as containers of the real image, each in the network
 * namespace of a host. Their options are read from the compose file.
 */
@Tag("containers")
@SuppressWarnings("NullAway.Init")
final class ContainersEndToEnd {
  private static final List<String> NODES = List.of("node-1", "node-2", "node-3");
  private static final long MEMORY_BYTES = 1536L << 20;
  private static final Duration START_LIMIT = Duration.ofMinutes(2);
  private static final Map<String, Long> NAMESPACES = new HashMap<>();

  @TempDir private static Path temp;
  private static JsonNode services;
  private static Network network;
  private static HostInternals.Cassandra cassandra;
  private static Podman podman;

  @BeforeAll
  static void startFleet() throws Exception {
    services =
        DeployFiles.compose(Map.of("MYCELIUM_MEMORY", Long.toString(MEMORY_BYTES)))
            .path("services");
    Files.writeString(temp.resolve("settings"), "mycelium.cache.max-bytes = 1234567890\n");
    podman = new Podman(temp);
    network = Network.create(temp.resolve("network"));
    cassandra = new HostInternals.Cassandra(network.add("cassandra"), DeployFiles.HOME);
    for (String node : NODES) {
      NAMESPACES.put(node, HostInternals.namespacePid(network.add(node)));
    }
    podman.buildImage();
    cassandra.awaitReady();
    NODES.reversed().forEach(node -> start(node));
    NODES.forEach(ContainersEndToEnd::awaitHealthy);
  }

  @AfterAll
  static void stopFleet() {
    try (Network _ = network;
        HostInternals.Cassandra _ = cassandra;
        Podman _ = podman) {
      System.out.println(logs());
    }
  }

  @Test
  void nodes_joinWithoutAPerson_andRunATask() {
    String output =
        shell(
            "node-1",
            """
            cd /tmp
            mycelium keys generate publisher
            mycelium bundle create /opt/*/components/empty/target/bundle --key publisher.key -o empty.bundle
            mycelium release delegate empty publisher.pub
            mycelium release publish empty.bundle --key publisher.key
            mycelium task submit --component empty --operation nothing --on node-3 --wait
            mycelium get tasks
            """);

    assertThat(output).contains("succeeded", "node-3");
    assertThat(shell("node-2", "ls fleet/authority")).contains("authority.key");
    assertThat(shell("node-3", "ls fleet/authority")).doesNotContain("authority.key");
    String tokens = shell("node-3", "cut -d. -f3 $MYCELIUM_SHARED/*-token");
    assertThat(logs()).contains("READY node-3").doesNotContain(tokens.strip().split("\n", -1));
  }

  @Test
  void container_isNotRoot_andItsRootIsReadOnly() {
    assertThat(shell("node-3", "id -u; grep CapEff /proc/1/status; grep ' / ' /proc/mounts"))
        .startsWith("7480\nCapEff:\t0000000000000000\n")
        .containsPattern(" / \\w+ ro,");
  }

  // The request is that of the chart's ServiceMonitor.
  @Test
  void metrics_showTheContainersMemory_andTheGivenSettings() {
    String metrics =
        shell(
            "node-2",
            """
            cd "$MYCELIUM_SHARED"
            until [[ -s metrics-token ]]; do sleep 1; done
            curl -fsS --cacert ca.crt -H "Authorization: Bearer $(<metrics-token)" https://node-3:7480/metrics
            """);

    assertThat(metric(metrics, "machine_memory_bytes")).isEqualTo(MEMORY_BYTES);
    assertThat(metric(metrics, "heap_max_bytes") / MEMORY_BYTES).isBetween(0.45, 0.5);
    assertThat(metric(metrics, "component_memory_limit_bytes") / MEMORY_BYTES)
        .isBetween(0.22, 0.25);
    assertThat(metric(metrics, "cache_limit_bytes")).isEqualTo(1_234_567_890);
  }

  @Test
  void founder_stopsCleanly_foundsNoSecondFleetWithoutItsVolume_andReturnsWithIt() {
    // What a volume driver may do at the next mount.
    shell("node-1", "chmod -R g+rw fleet");
    podman.done("stop", "--time=45", "node-1");
    assertThat(podman.done("wait", "node-1").strip()).isEqualTo("0");

    start("node-1", "--volume=empty:/var/lib/mycelium");
    assertThat(podman.done("wait", "node-1").strip()).isEqualTo("1");
    assertThat(podman.done("logs", "node-1"))
        .containsPattern("name founder is taken.*'mycelium node remove [0-9a-f]{64}'");

    start("node-1");
    awaitHealthy("node-1");
    assertThat(shell("node-1", "mycelium events -o json")).contains("node.stopping");
    assertThat(TestJson.parse(shell("node-1", "mycelium get nodes -o json")))
        .extracting(
            node -> node.at("/facts/name").asText() + " " + node.at("/facts/state").asText())
        .containsExactlyInAnyOrder("founder up", "node-2 up", "node-3 up");
  }

  @Test
  void container_withTooLittleMemory_saysSo() {
    podman.start("small", List.of("--network=none", "--memory=300m"));

    assertThat(podman.done("wait", "small").strip()).isEqualTo("1");
    assertThat(podman.done("logs", "small")).contains("limit is 300 MiB", "needs 512 MiB");
  }

  /** Starts a service of the compose file, with this option in place of its own volume. */
  private static void start(String node, String volume) {
    JsonNode service = services.path(node);
    List<String> options = new ArrayList<>(List.of(volume));
    options.add("--hostname=" + service.path("hostname").asText());
    options.add("--read-only=" + service.path("read_only").asBoolean());
    options.add("--memory=" + service.path("mem_limit").asText());
    service.path("tmpfs").forEach(each -> options.add("--tmpfs=" + each.asText()));
    service.path("cap_drop").forEach(each -> options.add("--cap-drop=" + each.asText()));
    service
        .path("security_opt")
        .forEach(each -> options.add("--security-opt=" + each.asText().replace(':', '=')));
    service
        .path("environment")
        .forEachEntry((key, value) -> options.add("--env=" + key + "=" + value.asText()));
    service.path("volumes").valueStream().skip(1).forEach(each -> options.add(volume(each)));
    // These three are set by the chart only.
    options.add("--env=MYCELIUM_NAME=" + node.replace("node-1", "founder"));
    options.add("--env=MYCELIUM_SHARE_METRICS=yes");
    options.add("--env=MYCELIUM_SETTINGS=/etc/settings");
    options.add("--volume=%s:/etc/settings:ro".formatted(temp.resolve("settings")));
    options.add("--network=ns:/proc/%d/ns/net".formatted(NAMESPACES.get(node)));
    options.add("--no-hosts");
    options.add("--volume=%s:/etc/hosts:ro".formatted(HostInternals.hostsFile(network)));
    podman.start(node, options);
  }

  private static void start(String node) {
    start(node, volume(services.path(node).at("/volumes/0")));
  }

  private static String volume(JsonNode mount) {
    return "--volume=%s:%s".formatted(mount.path("source").asText(), mount.path("target").asText());
  }

  private static void awaitHealthy(String node) {
    String check =
        services
            .path(node)
            .at("/healthcheck/test")
            .valueStream()
            .skip(1)
            .map(JsonNode::asText)
            .collect(Collectors.joining(" "));
    String script = "until %s; do sleep 1; done".formatted(check);
    String limit = Long.toString(START_LIMIT.toSeconds());
    Verbs.Ended ended = podman.run("exec", node, "timeout", limit, "bash", "-c", script);
    assertThat(ended.code()).as(() -> node + " is healthy:\n" + logs()).isZero();
  }

  private static String shell(String node, String script) {
    return podman.done("exec", node, "timeout", "60", "bash", "-ec", script);
  }

  private static String logs() {
    return NODES.stream()
        .flatMap(node -> Stream.of("--- " + node, podman.run("logs", node).output()))
        .collect(Collectors.joining("\n"));
  }

  private static double metric(String metrics, String name) {
    String prefix = "mycelium_" + name + " ";
    String line = metrics.lines().filter(each -> each.startsWith(prefix)).findFirst().orElseThrow();
    return Double.parseDouble(line.substring(prefix.length()));
  }
}
