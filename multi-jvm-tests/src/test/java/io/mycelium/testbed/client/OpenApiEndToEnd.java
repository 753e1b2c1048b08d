package io.mycelium.testbed.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.SparePorts;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Bundled;
import io.mycelium.testbed.support.IdleService;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Calls a fleet by the operation ids of its {@code openapi.json}, and checks each answer. */
@Tag("metrics")
final class OpenApiEndToEnd {
  private static final String NETWORK = "network-services";
  private static final String VERSION = Bundled.version(NETWORK);
  private static final String NEWER = Bundled.newer(NETWORK, 1);

  /**
   * They need signed bodies, a second machine, a role to change, the policy engine, or a provider
   * of logins.
   */
  private static final String NOT_CALLED =
      "appendStatement join renewCertificate reportDeath listJoinTokens createJoinToken"
          + " revokeJoinToken promoteNode demoteNode setSecurityPolicy storeBundle removeBundle"
          + " startLogin finishLogin removeNode leave";

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(1)
              .publishing(NETWORK, "10m")
              .publishing("pipelines", "10m"));

  private final Fleet fleet = FLEET.fleet();
  private final NodeApi api = fleet.anyReady().api();
  private final JsonNode document = api.get("/openapi.json").body();
  private final Map<String, Operation> operations = new HashMap<>();
  private final Set<String> faults = new TreeSet<>();
  private final Set<String> called = new TreeSet<>();

  private record Operation(String method, String path, JsonNode node) {}

  @Test
  void answers_ofARealFleet_haveTheirSchemas() throws IOException {
    Files.writeString(fleet.work().resolve("openapi.json"), document.toPrettyString());
    for (var path : document.path("paths").properties()) {
      path.getValue()
          .forEachEntry(
              (method, node) ->
                  operations.put(
                      node.path("operationId").asText(),
                      new Operation(method, path.getKey(), node)));
    }
    assertThat(document.findValuesAsText("operationId")).doesNotHaveDuplicates();
    assertThat(operations).as("a route without an Operation").doesNotContainKey("");
    String node = fleet.anyReady().id();
    tasks(node);
    releases(node);
    files();
    steps();
    jobs();
    erasures();
    services();
    reads(node);
    settings();
    webhooks();
    problems();
    others(node);

    assertThat(faults).isEmpty();
    assertThat(operations.keySet())
        .filteredOn(id -> !called.contains(id) && !schema(id, "/responses/200").isMissingNode())
        .containsExactlyInAnyOrder(NOT_CALLED.split(" "));
  }

  private void tasks(String node) {
    Map<String, Object> nowhere = Map.of("zone", "x", "requires", List.of("kvm"));
    send("submitTask", work("id", "done", "operation", "monitor.sample", "input-json", Map.of()));
    send("submitTask", work("id", "waits", "operation", "monitor.sample", "options", nowhere));
    send("submitTask", work("id", "runs", "operation", "monitor.watch"));
    send("submitTasks", Map.of("tasks", List.of(work("id", "runs", "operation", "monitor.watch"))));
    send("addResident", work("name", "agent", "on", "all", "operation", "monitor.watch"));
    fleet.tasks().awaitSuccess("done");
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> call("getTask", "runs").at("/facts/state").asText().equals("running"));
    call("cancelTask", "waits");
    call("retryTask", "waits");
    call("rerunTask", "done");
    call("moveTask", node, "done");
    assertThat(call("getLife", NETWORK, node).path("stages")).isNotEmpty();
    send("makeInput", Map.of("operation", "monitor.sample", "arguments", List.of()), NETWORK);
    for (String task : List.of("done", "waits", "runs")) {
      Stream.of("getTask", "getTaskLog", "listAttempts", "explainTask")
          .forEach(id -> call(id, task));
    }
  }

  private void releases(String node) {
    send("setUpdatePolicy", Map.of("policy", "manual"), NETWORK);
    fleet.publisher().release(fleet.publisher().signChanged(NETWORK, NEWER, "10m"));
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> !call("listUpdates").path("items").isEmpty());
    call("getUpdate", call("listUpdates").at("/items/0/name").asText());
    send("pinVersion", Map.of("version", VERSION, "node", node), NETWORK);
    send("unpinVersion", Map.of("node", node), NETWORK);
    send("preheatRelease", Map.of("version", VERSION), NETWORK);
    send("startRollout", Map.of("to", NEWER, "plan", true), NETWORK);
    send("startRollout", Map.of("to", NEWER), NETWORK);
    call("getRollout", NETWORK);
    call("abortRollout", NETWORK);
    call("copyBundle", NETWORK, VERSION);
    send("uploadPart", "bytes", "up", "0");
    call("discardUpload", "up");
  }

  private void steps() {
    Object pipeline = Map.of("steps", Map.of("a", Map.of("run", NETWORK + "/monitor.sample")));
    send(
        "submitTask",
        work("id", "run", "component", "pipelines", "operation", "run", "input-json", pipeline));
    fleet.tasks().awaitSuccess("run");
    assertThat(call("listTaskSteps", "run").path("items")).hasSize(1);
    assertThat(call("listTaskStepUsage", "run").path("items")).hasSize(1);
    assertThat(call("listTaskStepItems", "run", "a").path("items")).hasSize(1);
  }

  private void jobs() {
    Object task = work("operation", "monitor.watch");
    List<Object> items = List.of(Map.of("name", "a", "input-json", Map.of()));
    send("storeJobItems", Map.of("items", items));
    send("submitJob", Map.of("name", "batch", "task", task, "items", items));
    call("cancelJob", "batch");
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> call("getJob", "batch").at("/facts/state").asText().equals("cancelled"));
    assertThat(call("listOwners", "job.batch.1").at("/items/0/name").asText()).isEqualTo("batch");
    check("listJobResults", api.get(path("listJobResults", "batch") + "?items=1"));
    Stream.of("listJobItems", "getJobUsage", "explainJob", "retryJob", "cancelJob")
        .forEach(id -> call(id, "batch"));
    send(
        "addSchedule",
        Map.of("name", "yearly", "cron", "@yearly", "task", work("operation", "monitor.sample")));
    Stream.of("pause", "trigger", "resume", "get", "explain")
        .forEach(verb -> call(verb + "Schedule", "yearly"));
    call("listSchedules");
    call("removeSchedule", "yearly");
  }

  private void erasures() {
    fleet.verbs().done("config", "set", "tasks.erasable", "true");
    Waiting.awaitTrue(
        "the setting",
        Waiting.LIMIT,
        () ->
            fleet
                .verbs()
                .done("config", "get", "tasks.erasable", "--node", "node-1")
                .contains("in force"));
    Object task = work("operation", "monitor.sample");
    send(
        "submitJob",
        Map.of("name", "private", "task", task, "items", List.of(Map.of("name", "a"))));
    send("addSchedule", Map.of("name", "private", "cron", "@yearly", "task", task));
    fleet.verbs().done("config", "unset", "tasks.erasable");
    fleet.verbs().done("job", "status", "private", "--wait");
    call("eraseTask", "job.private.1");
    Stream.of("eraseJob", "getJob", "eraseSchedule").forEach(id -> call(id, "private"));
  }

  private void services() throws IOException {
    IdleService.publish(fleet);
    send(
        "addService",
        Map.of(
            "name",
            "web",
            "component",
            IdleService.COMPONENT,
            "operation",
            "serve",
            "replicas",
            "1",
            "port",
            SparePorts.next()));
    fleet.verbs().done("wait", "service", "web", "--for", "state=running");
    call("listServices");
    call("listPrometheusTargets");
    call("getTraefikRoutes");
    check(
        "rollBackService",
        api.post(
            path("rollBackService", "web")
                + "?to="
                + call("getService", "web").at("/facts/version").asText()));
    call("listReplicas", "web");
    Stream.of("update", "restart", "explain", "remove")
        .forEach(verb -> call(verb + "Service", "web"));
  }

  private void files() {
    // The body is the text in JSON, with its quotes.
    byte[] content = TestJson.write("bytes").getBytes(UTF_8);
    String digest = Digest.of(content).hex();
    String size = Integer.toString(content.length);
    call("checkFileRoom", size);
    call("storeFile", digest, size);
    send("uploadFilePart", "bytes", digest, size, "0");
    call("getFile", digest);
    check("getFileGroup", api.get(path("getFileGroup") + "?files=" + digest + ":" + size));
    send("uploadFileGroup", Map.of("contents", List.of("AQID")));
    send("findMissingFiles", Map.of("files", List.of(Map.of("digest", digest, "size-bytes", 1))));
    List<Object> inputs =
        List.of(Map.of("name", "a", "size-bytes", content.length, "digest", digest));
    send("submitTask", work("id", "reads", "operation", "monitor.sample", "files", inputs));
    fleet.tasks().awaitSuccess("reads");
    call("getTask", "reads");
    call("explainFile", digest);
    String payload = call("attestTask", "reads").at("/proof/payload").asText();
    String statement = new String(Base64.getDecoder().decode(payload), UTF_8);
    call("attestFile", TestJson.parse(statement).at("/subject/0/digest/sha256").asText());
  }

  private void reads(String node) {
    send("setSecret", "value", NETWORK, "key");
    Stream.of("signCheckpoint", "verifyLog").forEach(this::call);
    operations.forEach(
        (id, each) -> {
          boolean plain =
              each.method().equals("get")
                  && !each.path().contains("{")
                  && !id.equals("getFileGroup");
          if (plain && !NOT_CALLED.contains(id) && !schema(id, "/responses/200").isMissingNode()) {
            call(id);
          }
        });
    for (String kind :
        List.of(
            "Node", "Instance", "Component", "Release", "Statement", "Resident", "Key", "Swarm")) {
      call("get" + kind, call("list" + kind + "s").at("/items/0/name").asText());
    }
    check("listStatements", api.get("/v1/statements?after=0"));
    check("listStatements", api.get("/v1/statements?after=0&about=*"));
    check("listStatements", api.get("/v1/statements?after=0&outlines=true"));
    check("listTasks", api.get("/v1/tasks?limit=1"));
    check("diffFleet", api.get("/v1/audit/diff?from=-1s"));
    call("listResources", "tasks");
    call("getResource", "nodes", node);
    Stream.of("getPromotionReadiness", "explainNode", "getLastCopies")
        .forEach(id -> call(id, node));
    call("explainInstance", node, NETWORK);
    call("explainResident", "agent");
    call("listRows", "vm-manager", "machines");
    call("listRows", "storage-management", "volumes");
  }

  private void others(String node) {
    Stream.of("pinBundle", "unpinBundle").forEach(id -> call(id, NETWORK + "-" + VERSION));
    Stream.of("createToken", "revokeToken").forEach(id -> call(id, "ci"));
    Stream.of("measureHeap", "clearSecurityPolicy").forEach(this::call);
    Stream.of("replaceSecretsKey", "encryptSecrets").forEach(this::call);
    send("spreadKeyReplacement", Map.of("step", "authority"));
    call("removeSecret", NETWORK, "key");
    Stream.of("restartResident", "removeResident").forEach(id -> call(id, "agent"));
    Stream.of("waits", "runs").forEach(fleet.tasks()::cancel);
    check("drainNode", api.post(path("drainNode", node) + "?move=true&timeout=1&id=a"));
    Stream.of("drainNode", "resumeNode").forEach(id -> call(id, node));
  }

  private static Map<Object, Object> work(Object... fields) {
    Map<Object, Object> body = new HashMap<>(Map.of("component", NETWORK));
    for (int i = 0; i < fields.length; i += 2) {
      body.put(fields[i], fields[i + 1]);
    }
    return body;
  }

  private void settings() {
    send("changeSetting", Map.of("key", "labels.disk", "value", "ssd"));
    Map<String, Object> file =
        Map.of(
            "schedules", Map.of("filed", work("operation", "monitor.sample", "cron", "@yearly")));
    Stream.of("diffFleetFile", "applyFleetFile").forEach(id -> send(id, file));
    Stream.of("listSettings", "listSettingChanges", "exportFleetFile", "getFleetFileSchema")
        .forEach(this::call);
    check("explainSetting", api.get(path("explainSetting") + "?key=labels.disk"));
  }

  private void webhooks() {
    send(
        "addWebhook",
        Map.of("name", "own", "url", Internals.base(api) + "/none", "problems", false));
    call("listWebhooks");
    Stream.of("getWebhookKey", "testWebhook", "removeWebhook").forEach(id -> call(id, "own"));
  }

  private void problems() {
    String expiry = "expires:token/soon";
    fleet.verbs().done("token", "create", "soon", "--role", "viewer", "--ttl", "10d");
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> call("listProblems").findValuesAsText("name").contains(expiry));
    call("getProblem", expiry);
  }

  private JsonNode call(String id, String... names) {
    String path = path(id, names);
    return check(id, operation(id).method().equals("get") ? api.get(path) : api.post(path));
  }

  private void send(String id, Object body, String... names) {
    compare(id, TestJson.parse(TestJson.write(body)), "/requestBody");
    check(id, api.post(path(id, names), body));
  }

  private String path(String id, String... names) {
    String path = operation(id).path();
    for (String name : names) {
      path = path.replaceFirst("\\{\\w+}", URLEncoder.encode(name, UTF_8));
    }
    return path;
  }

  private JsonNode check(String id, NodeApi.Reply reply) {
    called.add(id);
    if (reply.isDone()) {
      compare(id, reply.body(), "/responses/200");
    } else {
      faults.add(id + " was refused: " + reply);
    }
    return reply.body();
  }

  private void compare(String id, JsonNode value, String part) {
    faults.addAll(new SchemaCheck(document).faults(id, value, schema(id, part)));
  }

  private Operation operation(String id) {
    return Objects.requireNonNull(operations.get(id), id);
  }

  private JsonNode schema(String id, String part) {
    return operation(id).node().at(part + "/content/application~1json/schema");
  }
}
