package io.mycelium.testbed.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.client.Contexts;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.fleet.routes.TaskJson;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Tasks;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Bundled;
import io.mycelium.testbed.support.InProcessCommands;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two nodes that serve TLS, used by a command line that has a context and no fleet directory. */
@Tag("fleet")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RemoteEndToEnd {
  private static final String SERVICES = "network-services";
  private static final String BUNDLE = SERVICES + "-" + Bundled.version(SERVICES);

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(2)
              .withSetting("mycelium.api.host", "localhost")
              .withSetting("mycelium.api.port", "0"));

  private final Fleet fleet = FLEET.fleet();
  private final Path work = fleet.work();

  private static String run(int expected, Object... arguments) {
    StringWriter output = new StringWriter();
    PrintWriter both = new PrintWriter(output, true);
    String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
    assertThat(new InProcessCommands().run(both, both, words))
        .as("%s: %s", String.join(" ", words), output)
        .isEqualTo(expected);
    return output.toString();
  }

  @BeforeAll
  static void logIn() throws IOException {
    Fleet fleet = FLEET.fleet();
    System.setProperty("MYCELIUM_CONFIG", fleet.work().resolve("laptop").toString());
    Path token =
        Files.writeString(
            fleet.work().resolve("laptop.token"),
            fleet.verbs().done("token", "create", "laptop", "--role", "admin"));
    JsonNode node = TestJson.parse(fleet.verbs().done("describe", "node", "node-1", "-o", "json"));
    Path authority = fleet.directory().resolve("authority/authority.crt");
    run(
        0,
        "login",
        node.at("/facts/address").asText(),
        "--token-file",
        token,
        "--ca-file",
        authority);
  }

  @AfterAll
  static void forgetTheContext() {
    System.clearProperty("MYCELIUM_CONFIG");
  }

  @Test
  @Order(1)
  void bundle_isUploadedOnlyWhenDelegated_andComesBackByExportAndImport() throws IOException {
    Path key = fleet.publisher().key();
    Path bundle = fleet.publisher().sign(fleet.publisher().prepared(SERVICES), "10m", "s.bundle");
    Path source = fleet.directory().resolve("source");

    run(1, "release", "publish", bundle, "--key", key);
    assertThat(source.resolve(".uploads")).isEmptyDirectory();
    Path publisher = work.resolve("publisher.pub");
    assertThat(run(1, "release", "delegate", SERVICES, publisher)).contains("--key");
    run(
        0,
        "release",
        "delegate",
        SERVICES,
        publisher,
        "--key",
        fleet.directory().resolve("root.key"));
    run(0, "release", "publish", bundle, "--key", key);
    assertThat(run(0, "release", "publish", bundle, "--key", key)).contains("one machine has it");
    run(0, "release", "export", work.resolve("export"));
    assertThat(work.resolve("export/" + BUNDLE + ".bundle")).hasSameBinaryContentAs(bundle);

    try (Stream<Path> files = Files.list(source)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.delete(file);
      }
    }
    run(0, "release", "import", work.resolve("export"));
    assertThat(source).isDirectoryContaining("glob:**.bundle");
  }

  @Test
  @Order(2)
  void cacheMemoryAndDownloads_ofOneNode_areAnsweredThroughTheOther() {
    fleet.tasks().run(TaskOrder.coordination("monitor.sample").on(fleet.node("node-2")));

    assertThat(run(1, "cache", "list")).contains("--node", "node-1, node-2");
    assertThat(run(1, "cache", "list", "--node", "node-9")).contains("no node 'node-9'");
    assertThat(run(0, "cache", "list", "--node", "node-1")).doesNotContain(SERVICES);
    assertThat(run(0, "cache", "pin", BUNDLE, "--node", "node-2")).contains("true");
    assertThat(run(0, "memory", "list", "--node", "node-2")).containsPattern("node: +node-2");
    assertThat(run(0, "get", "swarms")).containsPattern(BUNDLE + " +node-2");
    assertThat(run(0, "describe", "node", "node-2"))
        .containsPattern("version: +" + ProgramVersion.CURRENT);
    assertThat(run(0, "status")).contains("healthy", "context");
    assertThat(run(0, "audit", "verify")).contains("intact");
  }

  @Test
  @Order(3)
  void javaClient_ofTheContext_runsListsAndFollows() {
    FleetClient client = FleetClient.ofContext(Contexts.ofUser().current());
    byte[] input = "{\"intervalMs\": 2000, \"samples\": 18}".getBytes(UTF_8);
    TaskSubmission watch =
        TaskSubmission.of(new TaskId("from-java"), SERVICES, "monitor.watch", input);

    // Longer than the server's limit for an idle connection.
    Task waited =
        new Task(
            client
                .api()
                .postIdempotent("/v1/tasks?wait=55s", TaskJson.write(watch).getBytes(UTF_8)));

    assertThat(waited.state()).isEqualTo("succeeded");
    assertThat(client.run(watch, Waiting.LIMIT).result()).isNotEmpty().isEqualTo(waited.result());
    assertThat(client.list(ResourceKind.TASKS, Map.of("limit", "1")).map(Resource::name))
        .containsOnlyOnce("from-java")
        .hasSizeGreaterThan(1);
    List<String> lines = new ArrayList<>();
    client.followLog(watch.id(), lines::add);
    assertThat(lines).isEqualTo(run(0, "task", "logs", "from-java").lines().toList());
    List<Resource> events = new ArrayList<>();
    client.followEvents(0, event -> events.add(event) && events.size() < 3);
    assertThat(events).hasSize(3).doesNotHaveDuplicates();
  }

  @Test
  @Order(3)
  void tokens_areCreatedAndRevokedThroughTheApi_andOnlyTheirHashesAreLogged() {
    String token = run(0, "token", "create", "guest", "--role", "viewer").strip();
    assertThat(run(1, "token", "create", "guest", "--role", "admin")).contains("already");
    assertThat(fleet.verbs().withToken(token).done("get", "nodes")).contains("node-1");

    run(0, "token", "revoke", "guest");
    assertThat(fleet.verbs().withToken(token).refused("get", "nodes")).contains("not valid");
    assertThat(run(0, "token", "list")).contains("operator", "laptop").doesNotContain("guest");
    assertThat(run(0, "events", "--wide", "--id", "Tokens|api"))
        .containsPattern("token.revoked +principal=laptop")
        .doesNotContain(token);
  }

  @Test
  @Order(4)
  void node_isDrainedAndRestarted_whileItsTaskAndTheClientGoOn() {
    Tasks tasks = fleet.tasks();
    TaskOrder watch =
        TaskOrder.coordination("monitor.watch").with(Map.of("intervalMs", 200, "samples", 4000));
    FleetNode first = fleet.node("node-1");
    run(0, "node", "drain", "node-2", "--wait");
    String free = tasks.submit(watch.withId("free"));
    String bound = tasks.submit(watch.withId("bound").on(first));
    assertThat(tasks.awaitProgress(free).path("node").asText()).isEqualTo(first.id());
    tasks.awaitProgress(bound);
    run(0, "node", "resume", "node-2");

    assertThat(run(1, "node", "drain", "node-1", "--wait", "--timeout", 0))
        .contains(free, bound, "--move");
    assertThat(run(1, "node", "drain", "node-1", "--move")).contains("(%s)".formatted(bound));
    run(0, "task", "cancel", bound);
    run(0, "node", "drain", "node-1", "--wait");
    JsonNode moved = tasks.awaitProgress(free);
    assertThat(moved.path("node").asText()).isEqualTo(fleet.node("node-2").id());

    // The node of the login stops.
    ProcessHandle process = ProcessHandle.of(first.pid()).orElseThrow();
    fleet.verbs().done("node-process", "end", "node-1");
    Waiting.awaitTrue("its end", Waiting.LIMIT, () -> !process.isAlive());
    run(0, "token", "create", "later", "--role", "viewer");
    first.release().awaitReady();
    run(0, "node", "resume", "node-1");
    assertThat(tasks.awaitProgress(free).path("attempt")).isEqualTo(moved.path("attempt"));
    tasks.cancel(free);
  }
}
