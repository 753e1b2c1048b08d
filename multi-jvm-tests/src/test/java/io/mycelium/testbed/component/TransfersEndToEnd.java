package io.mycelium.testbed.component;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetException;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Tasks;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Bundled;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Bundles on their way between real nodes, over TLS, that lie, and die. */
@Tag("fleet")
final class TransfersEndToEnd {
  private static final String SERVICES = "network-services";
  private static final String SEARCH = "text-search";
  private static final String EMPTY = "empty";
  private static final String CHANGED = Bundled.newer(SERVICES, 1);
  private static final Duration GOSSIP_LIMIT = Duration.ofSeconds(30);

  /** The type of a record with an alert (RFC 8446, 5.1). */
  private static final int TLS_ALERT = 21;

  private static final SlowSource SOURCE = new SlowSource();

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(3)
              .withSetting("mycelium.sources", "[\"" + SOURCE.address() + "\"]")
              .withSetting("mycelium.data-plane.transport", "tls")
              .publishing(SERVICES, "10m"));

  private final Fleet fleet = FLEET.fleet();
  private final Tasks tasks = fleet.tasks();

  @AfterAll
  static void stop() {
    SOURCE.close();
  }

  @Test
  void peer_thatChangesItsCopy_isNamedAndTheBundleComesFromElsewhere() throws IOException {
    FleetNode liar = fleet.node("node-1");
    FleetNode victim = fleet.node("node-2");
    fleet.publisher().release(fleet.publisher().signChanged(SERVICES, CHANGED, "10m"));
    TaskOrder use = TaskOrder.coordination("monitor.sample").withVersions(CHANGED);
    String before = holdings(victim, liar);
    tasks.run(use.withId("on-the-liar").on(liar));
    assertThat(liar.api().text("/metrics"))
        .as("who has the first copy has it from a trusted source")
        .contains("mycelium_source_bytes_total{source=");
    Waiting.awaitTrue(
        "the liar's holdings to be heard",
        GOSSIP_LIMIT,
        () -> !holdings(victim, liar).equals(before));
    corrupt(liar, SERVICES, CHANGED);

    tasks.run(use.withId("on-the-victim").on(victim));

    JsonNode evidence = evidence(victim, SERVICES, CHANGED);
    assertThat(evidence.path("verdict").asText()).contains("peer:" + liar.id());
    assertThat(TestJson.items(evidence.path("sources")))
        .as(evidence.toString())
        .anyMatch(
            source ->
                !source.path("source").asText().startsWith("peer:" + liar.id())
                    && source.path("transferredBytes").asLong() > 0);
    assertThat(fleet.verbs().done("get", "swarms").lines())
        .as("each node knows of its own downloads only")
        .anyMatch(line -> line.matches(SERVICES + "-" + CHANGED + " +node-1 .*"))
        .anyMatch(line -> line.matches(SERVICES + "-" + CHANGED + " +node-2 .*"));
  }

  @Test
  void load_ofABundleThatTheDiskHasCorrupted_fetchesItAgain() throws IOException {
    FleetNode node = fleet.node("node-2");
    fleet.publisher().publish(EMPTY, "10m");
    fleet
        .verbs()
        .done("release", "preheat", EMPTY, Bundled.version(EMPTY), "--copies", "3", "--wait");
    corrupt(node, EMPTY, Bundled.version(EMPTY));

    String task = tasks.submit(TaskOrder.running(EMPTY, "nothing").on(node));

    assertThat(tasks.awaitSuccess(task).path("attempt").asLong()).isEqualTo(1);
    assertThat(node.directory().resolve("node.log")).content().contains("is corrupt on disk");
    try (EventLog log = fleet.openLog()) {
      assertThat(log.ofInstance(node, EMPTY))
          .extracting(LoggedEvent::type)
          .contains("component.bundle-cached")
          .doesNotContain("component.load-failed");
    }
  }

  private String holdings(FleetNode viewer, FleetNode node) {
    return card(viewer, node, "holdings").orElse("");
  }

  private Optional<String> card(FleetNode viewer, FleetNode node, String field) {
    return fleet.described(viewer).stream()
        .filter(each -> each.path("node").asText().equals(node.id()))
        .map(each -> each.path(field).asText())
        .findFirst();
  }

  @Test
  void dataPlane_toWhoComesWithoutTls_saysNothing() throws IOException {
    FleetNode node = fleet.node("node-1");
    int port = Integer.parseInt(card(node, node, "data-port").orElseThrow());
    try (Socket socket = new Socket(node.host(), port)) {
      // As long as a hello, which a port without TLS would answer with an error of its own, type 5.
      socket.getOutputStream().write(new byte[88]);
      assertThat(socket.getInputStream().read()).isIn(-1, TLS_ALERT);
    }
  }

  private JsonNode evidence(FleetNode node, String component, String version) {
    try (EventLog log = fleet.openLog()) {
      return log.evidence(node, component, version);
    }
  }

  /** Flips a bit in the first file of a node's copy. */
  private void corrupt(FleetNode node, String component, String version) throws IOException {
    Path file =
        node.directory()
            .resolve("cache/bundles")
            .resolve(evidence(node, component, version).path("root").asText())
            .resolve("content/0");
    long position = Files.size(file) / 2;
    assertThat(file.toFile().setWritable(true)).isTrue();
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      channel.read(one, position);
      one.put(0, (byte) (one.get(0) ^ 1)).flip();
      channel.write(one, position);
    }
  }

  @Test
  void download_whoseNodeIsKilledHalfWay_isResumed() throws IOException, InterruptedException {
    SOURCE.offerHalf(withdrawn(fleet.publisher().publish(SEARCH, "10m")));
    FleetNode node = fleet.node("node-3");
    TaskOrder index =
        TaskOrder.running(SEARCH, "index")
            .with(Map.of("directory", fleet.projectHome().resolve("docs").toString()))
            .on(node);
    String task = tasks.submit(index);
    SOURCE.awaitStuck();
    JsonNode half =
        tasks.await(
            task,
            "half there",
            Waiting.LIMIT,
            each -> each.path("reason").asText().contains(": downloading, "));
    assertThat(half.path("progress").asDouble()).isBetween(0.01, 0.75);
    long before = SOURCE.sentBytes();

    node.kill();
    SOURCE.letGoOn();

    JsonNode done = tasks.awaitSuccess(task);
    assertThat(done.path("attempt").asLong()).isGreaterThan(1);
    JsonNode evidence = evidence(node, SEARCH, Bundled.version(SEARCH));
    long content = evidence.path("contentBytes").asLong();
    long fetched =
        TestJson.items(evidence.path("sources")).stream()
            .mapToLong(source -> source.path("transferredBytes").asLong())
            .sum();
    assertThat(before).isGreaterThanOrEqualTo(content / 2);
    // The source was asked for a chunk whenever the one before was verified: all it sent was there.
    long fetchedAgain = before + fetched - content;
    assertThat(fetched).as(evidence.toString()).isPositive();
    assertThat(fetchedAgain).as(evidence.toString()).isLessThanOrEqualTo(before / 100);
    assertThat(SOURCE.sentBytes()).isLessThan(content * 3 / 2);
  }

  /** Takes the bundle out of the fleet's own folder, so that it comes from the web only. */
  private Path withdrawn(Path bundle) throws IOException {
    try (Stream<Path> files = Files.list(fleet.directory().resolve("source"))) {
      for (Path file : files.toList()) {
        if (Files.mismatch(file, bundle) < 0) {
          return Files.move(file, fleet.work().resolve(file.getFileName().toString()));
        }
      }
    }
    throw new FleetException(bundle + " is not in the fleet's own folder");
  }
}
