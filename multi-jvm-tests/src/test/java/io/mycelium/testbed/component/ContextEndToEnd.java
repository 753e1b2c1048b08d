package io.mycelium.testbed.component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.ContextSampleBundle;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The component context on real nodes. The component is the harness's sample; it runs in a layer on
 * the first node, and in a process on the second.
 */
@Tag("context")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ContextEndToEnd {
  private static final String PASSWORD = "correct horse";
  private static final String BACKWARDS = "esroh tcerroc";

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(2)
              .withSetting("mycelium.instance.idle-grace", "1s")
              .withSetting("mycelium.unload.collection-interval", "1s")
              .withSetting("mycelium.nodes.node-2.isolation.minimum", "process")
              .withSetting("mycelium.nodes.node-2.storage.components.sample.data", "3 GiB"));

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();
  private final FleetNode one = fleet.node("node-1");
  private final FleetNode two = fleet.node("node-2");

  @BeforeAll
  static void publishAndLoad() throws IOException {
    Fleet fleet = FLEET.fleet();
    Path prepared = ContextSampleBundle.prepare(fleet.projectHome(), fleet.work());
    Path bundle = fleet.publisher().sign(prepared, "10m", "sample.bundle");
    fleet
        .verbs()
        .done("release", "delegate", "sample", fleet.work().resolve("publisher.pub").toString());
    fleet.publisher().release(bundle);
    for (FleetNode node : fleet.nodes()) {
      fleet
          .tasks()
          .submit(TaskOrder.running("sample", "hold").withId("hold-" + node.name()).on(node));
    }
    for (FleetNode node : fleet.nodes()) {
      fleet.verbs().done("run", "sample", "where", "--on", node.name());
    }
  }

  /** The result of an operation, which follows the lines of progress. */
  private String run(FleetNode node, String operation, String... fields) {
    List<String> verb =
        new ArrayList<>(List.of("run", "sample", operation, "--on", node.name(), "-o", "json"));
    verb.addAll(List.of(fields));
    String output = verbs.done(verb.toArray(String[]::new));
    return TestJson.parse(output.substring(output.indexOf("{\n"))).at("/facts/result").asText();
  }

  /** Runs the shell commands of the manual's page, and returns their output. */
  private String runManual() throws IOException, InterruptedException {
    Path programs = Files.createDirectories(fleet.work().resolve("manual"));
    Shell.program(
        programs.resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 exec '%s' \"$@\" --data '%s'"
            .formatted(Internals.launcher(verbs), fleet.directory()));
    String commands =
        Tutorial.read(fleet.projectHome().resolve("docs/authors/context.md")).blocks().stream()
            .filter(block -> block.language().equals("sh"))
            .map(Tutorial.Block::text)
            .collect(Collectors.joining("\n", "TOKEN=t0ken\n", ""));
    Shell.Ended ended = new Shell(programs, programs, programs).run(commands);
    assertThat(ended.code()).as(ended.output()).isZero();
    return ended.output();
  }

  private static String to(FleetNode node) {
    return "node=" + node.id();
  }

  private void await(String what, BooleanSupplier condition) {
    Waiting.awaitTrue(what, Duration.ofSeconds(20), condition);
  }

  @Test
  void messagesAndStreams_crossTheDataPlaneInBothDirections() {
    for (FleetNode from : List.of(one, two)) {
      FleetNode other = fleet.others(from).getFirst();
      run(from, "send", to(other));
      await(
          "the last message",
          () -> run(other, "received").contains(from.id().substring(0, 2) + ":49"));
      assertThat(run(from, "echo", to(other))).isEqualTo("true");
      assertThat(run(from, "read", to(other), "name=bye")).isEqualTo("bye");
      assertThat(verbs.refused("run", "sample", "read", to(other), "name=x", "--on", from.name()))
          .contains("connection is closed");
      assertThat(verbs.refused("run", "sample", "flood", to(other), "--on", from.name()))
          .contains("timed out");
    }
  }

  @Test
  void identity_signsAndConnectsBetweenNodes() {
    String signature = "name:=\"" + run(two, "sign") + "\"";
    assertThat(run(one, "verify", to(two), signature)).isEqualTo("true");
    assertThat(run(one, "verify", to(one), signature)).isEqualTo("false");

    assertThat(Integer.parseInt(run(two, "listen"))).isBetween(7500, 7999);
    assertThat(run(one, "connect", to(two))).isEqualTo(one.id() + " " + two.id());
  }

  @Test
  void audit_isInTheLogAndReadByCursor() {
    assertThat(run(one, "append", "name=started")).isEqualTo("1");
    assertThat(run(two, "append", "name=joined")).isEqualTo("1");

    String all = run(two, "events", "name=0");
    assertThat(all).matches("\\[\\d+ started 1 event, \\d+ joined 1 event]");
    assertThat(run(one, "events", "name=" + all.substring(1, all.indexOf(' '))))
        .matches("\\[\\d+ joined 1 event]");
    assertThat(verbs.done("events", "--id", "ComponentAudit|sample/" + two.id()))
        .contains("component-audit.recorded");
  }

  @Test
  void childTask_runsOnAnotherNode_andNamesItsParent() {
    assertThat(run(two, "submit", "name=copy")).isEqualTo("sample__copy");
    assertThat(run(two, "await", "name=copy")).isEqualTo("SUCCEEDED " + one.id());
    assertThat(run(one, "cancel", "name=copy")).startsWith("SUCCEEDED");
    assertThat(verbs.done("events", "--id", "Task|sample__copy", "-o", "json"))
        .contains("component:sample for task task-");
  }

  @Test
  void quotas_comeFromTheManifestAndTheOperator() {
    assertThat(run(one, "quotas")).isEqualTo((2L << 30) + " " + (256L << 20));
    assertThat(run(two, "quotas")).isEqualTo((3L << 30) + " " + (256L << 20));
  }

  @Test
  void routes_checkTokensAndRoles_andHideCredentials() throws Exception {
    String viewer = verbs.done("token", "create", "vic", "--role", "viewer").strip();
    String admin = verbs.done("token", "create", "ada", "--role", "admin").strip();
    String large = "x".repeat(5_000_000);
    for (FleetNode node : List.of(one, two)) {
      assertThat(http(node, "GET", "sample/hello?a=1", viewer, "").body()).isEqualTo("vic{a=[1]}");
      assertThat(http(node, "GET", "sample/hello", "wrong", "").statusCode()).isEqualTo(401);
      assertThat(http(node, "PUT", "sample/echo/a", viewer, "").statusCode()).isEqualTo(403);
      assertThat(http(node, "GET", "other/hello", viewer, "").body()).contains("serves no routes");
      assertThatThrownBy(() -> http(node, "GET", "sample/half", viewer, ""))
          .isInstanceOf(IOException.class);

      HttpResponse<String> echo = http(node, "PUT", "sample/echo/a%2Fb", admin, "small");
      assertThat(echo.body()).isEqualTo("small");
      assertThat(echo.headers().firstValue("x-seen").orElseThrow())
          .contains("{name=a/b}", "host")
          .doesNotContain("authorization", "cookie");
      assertThat(echo.headers().firstValue("set-cookie")).isEmpty();
      assertThat(http(node, "PUT", "sample/count", admin, large).body()).isEqualTo("5000000");
    }
  }

  private HttpResponse<String> http(
      FleetNode node, String method, String path, String token, String body)
      throws IOException, InterruptedException {
    String base = node.api().get("/v1/nodes/" + node.id()).body().at("/facts/address").asText();
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return client.send(
          HttpRequest.newBuilder(URI.create(base + "/components/" + path))
              .method(method, HttpRequest.BodyPublishers.ofString(body))
              .header("Authorization", "Bearer " + token)
              .header("Cookie", "session=1")
              .timeout(Duration.ofSeconds(20))
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  @Test
  void secret_reachesEveryNode_andIsStoredOnlyAsCiphertext() throws IOException {
    Path file = Files.writeString(fleet.work().resolve("password"), "\ufeff" + PASSWORD + "\r\n");
    for (String name : List.of("password", "old")) {
      verbs.done("secret", "set", "sample", name, "--file", file.toString());
      assertThat(one.directory().resolve("secrets.keys"))
          .hasSameBinaryContentAs(two.directory().resolve("secrets.keys"));
    }
    verbs.done("secret", "remove", "sample", "old");

    assertThat(verbs.done("secret", "list"))
        .containsPattern("sample +password +1")
        .doesNotContain("old");
    assertThat(verbs.refused("secret", "remove", "sample", "old")).contains("has no secret 'old'");
    assertThat(verbs.done("events", "--id", "KeyValue|core:secrets", "-o", "json"))
        .contains("sample/password")
        .doesNotContain(PASSWORD);
    for (FleetNode node : List.of(one, two)) {
      await("the change", () -> run(node, "received").contains("password=" + BACKWARDS));
      assertThat(run(node, "secret", "name=old")).isEqualTo("none");
    }

    String generated = "made0up1key2of3the4test";
    Files.writeString(file, generated);
    verbs.done("secret", "set", "sample", "generated", "--file", file.toString());
    for (FleetNode node : List.of(one, two)) {
      await("the change", () -> run(node, "received").contains("generated="));
    }
    assertThat(verbs.refused("run", "sample", "secret", "name=" + generated))
        .contains("'name' has the value of a stored secret");
    verbs.done("secret", "remove", "sample", "generated");
  }

  @Test
  void bundledComponents_areInstalledOnce_describedAndRun() throws Exception {
    String home = fleet.projectHome().toString();

    assertThat(runManual())
        .containsPattern("acme.hello +api-token +1")
        .containsPattern("text-search@\\S+ +published")
        .doesNotContain("template");
    assertThat(verbs.done("release", "install-bundled", "--home", home))
        .containsPattern("network-services@\\S+ +already published");

    assertThat(verbs.done("describe", "component", "network-services"))
        .contains("config.get revision?:number");
    assertThat(verbs.done("run", "network-services", "config.set", "settings={\"poll\":\"5s\"}"))
        .contains("\"poll\":\"5s\"");
    assertThat(verbs.refused("run", "network-services", "config.rollback"))
        .contains("input 'revision' is missing");
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void slots_thatUsedEveryFacility_unloadWithProof() {
    fleet.nodes().forEach(node -> fleet.tasks().cancel("hold-" + node.name()));
    for (FleetNode node : List.of(one, two)) {
      String instance = "/v1/instances/" + node.id() + "%2Fsample";
      await(
          "the unload",
          () ->
              node.api()
                  .get(instance)
                  .body()
                  .at("/facts/slot")
                  .asText()
                  .equalsIgnoreCase("unloaded"));
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void secret_survivesBackupAndRestore() throws IOException {
    Path file = Files.writeString(fleet.work().resolve("kept"), PASSWORD);
    verbs.done("secret", "set", "sample", "kept", "--file", file.toString());
    String backup = fleet.work().resolve("fleet.backup").toString();
    verbs.done("backup", backup);
    verbs.done("down");
    Files.move(fleet.directory(), fleet.work().resolve("before"));

    verbs.done("restore", backup);
    verbs.done("journal", "end-hold");
    fleet.up();

    assertThat(run(one, "secret", "name=kept")).isEqualTo(BACKWARDS);
  }
}
