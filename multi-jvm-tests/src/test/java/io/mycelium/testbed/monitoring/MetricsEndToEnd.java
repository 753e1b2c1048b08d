package io.mycelium.testbed.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.SparePorts;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Tasks;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import io.mycelium.testbed.support.Tutorial.Block;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs {@code docs/operating/metrics.md}, and has promtool and a real Prometheus judge the node.
 */
@Tag("metrics")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MetricsEndToEnd {
  private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
  private static final String NETWORK = "network-services";
  private static final int TLS_PORT = SparePorts.next();

  /** The address in the certificate of the first node. */
  private static final String HOST = "127.0.0.11";

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(1)
              .publishing(NETWORK, "10m")
              .withSetting("mycelium.api.host", HOST)
              .withSetting("mycelium.api.port", Integer.toString(TLS_PORT))
              .withSetting("mycelium.instance.idle-grace", "2s")
              .withSetting("mycelium.unload.collection-interval", "1s"));

  private final Fleet fleet = FLEET.fleet();
  private final NodeApi api = fleet.anyReady().api();
  private final Path work = fleet.work();
  private final Path docs = fleet.projectHome().resolve("docs");
  private final Path page = docs.resolve("operating/metrics.md");
  private final Shell shell = new Shell(work, work.resolve("programs"), work);

  @Test
  @Order(1)
  void page_doesWhatItSays_andTheTraceReachesTheTaskAndItsLoad() throws Exception {
    Shell.program(
        Files.createDirectories(work.resolve("programs")).resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_DATA=%s exec %s \"$@\""
            .formatted(fleet.directory(), Internals.launcher(fleet.verbs())));
    String output = "";
    for (Block block : Tutorial.read(page).blocks()) {
      String text =
          block
              .text()
              .replace("host-1:7480", HOST + ":" + TLS_PORT)
              .replace("15s", "1s")
              .replace("~/.mycelium/fleet", fleet.directory().toString())
              .replace("/opt/mycelium/docs", docs.toString());
      if (block.isFile()) {
        Files.writeString(work.resolve(block.argument()), text);
      } else if (block.language().equals("text")) {
        assertThat(Tutorial.missing(text, output)).as(output).isEmpty();
      } else {
        output = done(text);
      }
    }

    assertThat(api.get("/v1/events?id=Task%7Ctraced").body().path("items"))
        .hasSize(4)
        .allMatch(event -> event.at("/facts/trace").asText().equals(TRACE));
    assertThat(api.get("/v1/events?id=Component%7C").body().path("items"))
        .filteredOn(event -> event.at("/facts/type").asText().equals("component.slot-activated"))
        .singleElement()
        .matches(event -> event.at("/facts/trace").asText().equals(TRACE));
  }

  @Test
  @Order(2)
  void tasks_inEachState_areCountedAndTimed() {
    Tasks tasks = fleet.tasks();
    String waiting = tasks.submit(TaskOrder.coordination("monitor.sample").withOption("zone", "x"));
    String running = tasks.submit(TaskOrder.coordination("monitor.watch"));
    tasks.submit(TaskOrder.coordination("no.such.operation"));
    awaitLines(
        "mycelium_tasks{state=\"submitted\"} 1.0",
        "mycelium_tasks{state=\"running\"} 1.0",
        "mycelium_tasks_finished_total{state=\"failed\"} 1.0");

    tasks.cancel(waiting);
    tasks.cancel(running);

    awaitLines(
        "mycelium_tasks{state=\"submitted\"} 0.0",
        "mycelium_tasks{state=\"running\"} 0.0",
        "mycelium_tasks_finished_total{state=\"cancelled\"} 2.0",
        "mycelium_task_duration_seconds_count{state=\"succeeded\"} 1",
        "mycelium_placement_duration_seconds_count 3",
        "mycelium_download_duration_seconds_count{outcome=\"succeeded\"} 1");
    assertThat(api.text("/metrics"))
        .containsPattern("load_duration_seconds_count\\{outcome=\"succeeded\"} [1-9]")
        .containsPattern("journal_write_duration_seconds_count\\{outcome=\"succeeded\"} [1-9]");
  }

  @Test
  @Order(3)
  void metrics_areThoseOfThePage_andPromtoolFindsNoFault() throws Exception {
    String metrics = api.text("/metrics");
    String text = Files.readString(page);
    String tables =
        text.substring(text.indexOf("These are served"), text.indexOf("## Metrics of c"));
    String current =
        text.replaceFirst(
            "(?s)(?<=<!-- generated: metrics -->\n).*?(?=<!-- end -->)",
            Matcher.quoteReplacement(table(metrics, found("(?m)^\\| `(\\w+)`", tables))));
    if (Boolean.getBoolean("test.docs.write")) {
      Files.writeString(page, current);
    }
    assertThat(Files.readString(page))
        .as("rewrite the page with: ./mycelium test --suite metrics -Dtest.docs.write")
        .isEqualTo(current);

    Files.writeString(work.resolve("metrics.txt"), metrics);

    assertThat(done("promtool check metrics < metrics.txt")).isBlank();
  }

  @Test
  @Order(4)
  void alerts_fireForABrokenFleet_andNotForAHealthyOne() throws Exception {
    Path test = fleet.projectHome().resolve("multi-jvm-tests/src/test/resources/alerts-test.yaml");

    assertThat(done("promtool check rules alerts.yaml; promtool test rules " + test))
        .contains("SUCCESS");
    assertThat(found("alertname=\"(\\w+)", Files.readString(test)))
        .isEqualTo(found("alert: (\\w+)", Files.readString(work.resolve("alerts.yaml"))));
  }

  @Test
  @Order(5)
  void prometheus_scrapesAllThatRulesAndDashboardName_andPinsNoComponent() throws Exception {
    String running = fleet.tasks().submit(TaskOrder.coordination("monitor.watch"));
    String address = "127.0.0.1:" + SparePorts.next();
    Process prometheus =
        new ProcessBuilder(
                Shell.onPath("prometheus").toString(),
                "--config.file=prometheus.yaml",
                "--storage.tsdb.path=tsdb",
                "--web.listen-address=" + address)
            .directory(work.toFile())
            .redirectErrorStream(true)
            .redirectOutput(work.resolve("prometheus.log").toFile())
            .start();
    try {
      assertQueries(Internals.newNodeApi(URI.create("http://" + address), "none"));
      fleet.tasks().cancel(running);
      eventually(
          () ->
              assertThat(api.get("/v1/events?id=Component%7C").body().findValuesAsText("type"))
                  .filteredOn(type -> type.matches(".*slot-(activated|unloaded|leaked)"))
                  .last()
                  .matches(type -> type.endsWith("-unloaded")));
      awaitLines("mycelium_leaked_loaders 0.0");
    } finally {
      prometheus.destroyForcibly().waitFor();
    }
  }

  @Test
  @Order(6)
  void scrape_whileTheJournalIsDown_saysSo() {
    fleet.killWarden();
    try {
      awaitLines("mycelium_journal_available " + (fleet.hasEmbeddedJournal() ? "0.0" : "1.0"));
    } finally {
      fleet.up();
    }
    awaitLines("mycelium_journal_available 1.0");
  }

  /** The families of a scrape as a table, without those that the page lists apart. */
  private static String table(String metrics, Set<String> listedApart) {
    StringBuilder table =
        new StringBuilder("\n| Metric | Type | Labels | Meaning |\n| --- | --- | --- | --- |\n");
    Matcher family =
        Pattern.compile("# HELP mycelium_(\\w+) (.*)\n# TYPE \\w+ (\\w+)\n((?:[^#].*\n)*)")
            .matcher(metrics);
    while (family.find()) {
      if (!listedApart.contains(family.group(1))) {
        Set<String> labels = found("[{,](\\w+)=\"", family.group(4));
        labels.remove("le");
        table.append(
            "| `%s` | %s | %s | %s |\n"
                .formatted(
                    family.group(1), family.group(3), String.join(", ", labels), family.group(2)));
      }
    }
    return table + "\n";
  }

  private void assertQueries(NodeApi prometheus) throws IOException {
    String dashboard = Files.readString(docs.resolve("monitoring/grafana-dashboard.json"));
    Set<String> named =
        found("(mycelium_\\w+)", dashboard + Files.readString(work.resolve("alerts.yaml")));
    eventually(
        () ->
            assertThat(prometheus.get("/api/v1/label/__name__/values").body().path("data"))
                .as(prometheus.get("/api/v1/targets").body().toString())
                .extracting(JsonNode::asText)
                .containsAll(named));
    List<String> queries = TestJson.parse(dashboard).findValuesAsText("expr");
    assertThat(queries).isNotEmpty();
    Map<String, String> variables =
        Map.of("$job", "mycelium", "$instance", ".*", "$__rate_interval", "1m");
    for (String query : queries) {
      for (var variable : variables.entrySet()) {
        query = query.replace(variable.getKey(), variable.getValue());
      }
      String path = "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8);
      eventually(
          () -> assertThat(prometheus.get(path).body().at("/data/result")).as(path).isNotEmpty());
    }
  }

  private String done(String commands) throws IOException, InterruptedException {
    Shell.Ended ended = shell.run(commands);
    assertThat(ended.code()).as(ended.output()).isZero();
    return ended.output();
  }

  private void awaitLines(String... lines) {
    eventually(() -> assertThat(api.text("/metrics").lines()).contains(lines));
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptions()
        .untilAsserted(assertion);
  }

  private static Set<String> found(String pattern, String text) {
    return new TreeSet<>(
        Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1)).toList());
  }
}
