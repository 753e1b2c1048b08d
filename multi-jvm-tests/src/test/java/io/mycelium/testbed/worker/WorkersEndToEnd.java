package io.mycelium.testbed.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.SparePorts;
import io.mycelium.node.link.CallbackRef;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.Purposes;
import io.mycelium.node.link.Recipient;
import io.mycelium.node.worker.LinkCalls;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.port.SecretPort;
import io.mycelium.runtime.services.PortCalls;
import io.mycelium.runtime.stream.Link;
import io.mycelium.runtime.stream.WireLink;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Tasks;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.Wardens;
import io.mycelium.testbed.support.ClusterPage;
import io.mycelium.testbed.support.ContextSampleBundle;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Ticks;
import io.mycelium.testbed.support.Tutorial;
import io.mycelium.testbed.support.WorkerFleet;
import io.mycelium.testbed.support.WorkerFleet.Worker;
import io.mycelium.testbed.support.WrittenComponent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** A founder on the embedded journal with two workers; the first test makes them. */
@Tag("workers")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class WorkersEndToEnd {
  private static final Duration LONG = Duration.ofMinutes(10);

  private final WorkerFleet fleet = new WorkerFleet();
  private final Verbs verbs = fleet.verbs();
  private final Tasks tasks = fleet.tasks();
  private final Ticks ticks = new Ticks(fleet.work().resolve("ticks"));
  private final List<Worker> workers = new ArrayList<>();

  @AfterAll
  void stop() {
    fleet.close();
  }

  private Worker one() {
    return workers.get(0);
  }

  private Worker two() {
    return workers.get(1);
  }

  private String sample(String node, String operation, String... fields) {
    String output =
        verbs.done(
            Stream.concat(
                    Stream.of("run", "sample", operation, "--on", node, "-o", "json"),
                    Stream.of(fields))
                .toArray(String[]::new));
    return TestJson.parse(output.substring(output.indexOf("{\n"))).at("/facts/result").asText();
  }

  private Path write(String file, String text) throws IOException {
    Path path = fleet.work().resolve(file);
    Files.createDirectories(path.resolveSibling(""));
    return Files.writeString(path, text);
  }

  @Test
  @Order(1)
  void firstCommandsOfTheGuide_addAWorker_whichOpensNoPortAndHasNoKeyOfTheFleet() throws Exception {
    Path programs = Files.createDirectories(fleet.work().resolve("programs"));
    Shell shell = new Shell(programs, programs, programs);
    String output = "";
    for (Tutorial.Block block :
        ClusterPage.blocks().stream()
            .takeWhile(each -> !each.argument().equals("install"))
            .toList()) {
      if (block.language().equals("text")) {
        assertThat(Tutorial.missing(block.text().replace("founder", fleet.address()), output))
            .as(output)
            .isEmpty();
        continue;
      }
      Shell.program(
          programs.resolve("mycelium"),
          "MYCELIUM_SKIP_BUILD=1 MYCELIUM_DATA=%s exec %s \"$@\""
              .formatted(fleet.work().resolve(block.argument()), Internals.launcher(verbs)));
      Shell.Ended ended =
          shell.run(block.text().replaceAll("^scp .*?&& ", "").replace("founder", fleet.address()));
      assertThat(ended.code()).as(ended.output()).isZero();
      output = ended.output();
    }
    workers.add(fleet.worker("worker"));
    workers.add(fleet.join("second"));

    assertThat(fleet.facts(one()).path("worker").asBoolean()).isTrue();
    assertThat(verbs.done("status")).contains("3 of 3 up", "single point of failure");
    assertThat(TestPrograms.done(TestPrograms.builder(List.of("ss", "-Hlntup"))))
        .contains("pid=")
        .doesNotContain("pid=" + one().pid() + ",");
    try (Stream<Path> files = Files.walk(one().directory())) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .doesNotContain(
              "root.key", "authority.key", "journal.connection", "secrets.keys", "client.json");
    }
  }

  @Test
  @Order(2)
  void script_getsFilesSecretsAndSettings_andItsOutputsAndLogOutliveTheWorker() throws IOException {
    write(
        "copy/component.yaml",
        """
        component: copy
        memory: 16 MiB
        operations:
          main: {command: [sh, main.sh]}
        """);
    write(
        "copy/main.sh",
        """
        echo copying >&2
        cat "$MYCELIUM_INPUTS/in.txt" "$MYCELIUM_SECRETS/word" >"$MYCELIUM_OUTPUTS/out.txt"
        """);
    verbs.done("publish", fleet.work().resolve("copy").toString());
    verbs.done("secret", "set", "copy", "word", "--file", write("word", "swordfish").toString());
    String large = "0123456789abcdef".repeat(200_000);
    Path out = fleet.work().resolve("out");

    String output =
        verbs.done(
            "run",
            "copy",
            "main",
            "--on",
            two().name(),
            "--file",
            write("in.txt", large).toString(),
            "-o",
            "json");
    String task = TestJson.parse(output.substring(output.indexOf("{\n"))).path("name").asText();
    verbs.done(
        "run",
        "copy",
        "main",
        "--on=" + two().name(),
        "--job=batched",
        "--batch=2",
        "--file=" + write("in.txt", "for all ").toString(),
        "--each-line=" + write("lines", "a\nb\nc"));
    two().verbs().done("down");
    fleet.await(two(), "lost", 1);

    verbs.done("task", "output", task, "--output-dir", out.toString());
    assertThat(Files.readString(out.resolve("out.txt")))
        .endsWith("swordfish")
        .hasSize(large.length() + 9)
        .startsWith(large);
    assertThat(verbs.done("task", "logs", task)).contains("copying");
    verbs.done("job", "output", "batched", "--output-dir", out.toString(), "--keep-others");
    assertThat(out.resolve("line-2/out.txt")).hasContent("for all swordfish");
    assertThat(verbs.done("task", "logs", "job.batched.2")).containsOnlyOnce("copying");
    two().verbs().done("up", "--detach");
    fleet.await(two(), "up", 2);
    verbs.done("config", "set", "labels.disk", "ssd", "--on", "node=" + two().name());
    Waiting.awaitTrue(
        "the label",
        Waiting.LIMIT,
        () -> fleet.facts(two()).path("labels").toString().contains("disk=ssd"));
  }

  @Test
  @Order(3)
  void javaComponent_usesTheContext_andStreamsInEveryDirection() throws IOException {
    fleet.publish("sample", ContextSampleBundle.prepare(Internals.home(), fleet.work()));
    verbs.done(
        "resident", "add", "hold", "--component", "sample", "--operation", "hold", "--on", "all");
    String founder = sample("node-1", "where");
    assertThat(sample(one().name(), "where")).isEqualTo(one().id());
    assertThat(sample(two().name(), "where")).isEqualTo(two().id());

    assertThat(sample(one().name(), "echo", "node=" + founder)).isEqualTo("true");
    assertThat(sample("node-1", "echo", "node=" + one().id())).isEqualTo("true");
    assertThat(sample(one().name(), "echo", "node=" + two().id())).isEqualTo("true");
    assertThat(sample(one().name(), "read", "node=" + two().id(), "name=bye")).isEqualTo("bye");
    assertThat(sample(one().name(), "append", "name=started")).isEqualTo("1");
    assertThat(verbs.done("events", "--id", "ComponentAudit|sample/" + one().id()))
        .contains("recorded");
    assertThat(sample(one().name(), "submit", "name=child")).isEqualTo("sample__child");
    assertThat(sample(one().name(), "await", "name=child")).startsWith("SUCCEEDED");
    verbs.done("secret", "set", "sample", "pin", "--file", write("pin", "1234").toString());
    Waiting.awaitTrue(
        "the change of a secret",
        Waiting.LIMIT,
        () -> sample(one().name(), "received").contains("pin=4321"));
    assertThat(verbs.refused("run", "sample", "listen", "--on", one().name()))
        .contains("a worker opens no port");
    assertThat(verbs.done("cache", "list", "--node", one().name())).contains("sample");
    Waiting.awaitTrue(
        "the next reading of the memory",
        Waiting.LIMIT,
        () -> verbs.done("memory", "list", "--node", one().name()).contains("sample"));
  }

  @Test
  @Order(4)
  void store_isSharedWithTheMembers_andWatched() {
    String source =
        """
        package demo;
        import io.mycelium.api.*;
        import java.util.concurrent.*;
        public final class Main implements Component {
          private KeyValueStore store;
          public void start(ComponentContext c) { store = c.keyValue(); }
          public byte[] run(TaskContext t) throws Exception {
            if (t.operation().equals("put")) {
              return ("\\"" + store.put("key", t.input(), 0) + "\\"").getBytes();
            }
            var seen = new CompletableFuture<byte[]>();
            try (var watch = store.watch("", entry -> seen.complete(entry.value()))) {
              t.log("watches");
              t.progress(0.5, "");
              seen.get();
              return store.get("key").orElseThrow().value();
            }
          }
        }
        """;
    fleet.publish(
        "store",
        new WrittenComponent("store", "1.0.0", source, "", "", "")
            .prepare(Internals.home(), fleet.work()));
    String watching = tasks.submit(one().runs(TaskOrder.running("store", "watch")));
    tasks.awaitProgress(watching);
    assertThat(verbs.done("task", "logs", watching)).contains("watches");

    tasks.run(two().runs(TaskOrder.running("store", "put").with(Map.of("from", "two"))));

    assertThat(Tasks.result(tasks.awaitSuccess(watching)).path("from").asText()).isEqualTo("two");
  }

  @Test
  @Order(5)
  void service_withItsReplicaOnAWorker_answersAtTheMember_andMovesAtADrain() throws Exception {
    write("site/index.html", "from a worker");
    write(
        "site/component.yaml",
        """
        component: site
        memory: 16 MiB
        operations:
          serve:
            command: [busybox, httpd, -f, -p, "127.0.0.1:$PORT"]
            health: {http: /}
        """);
    verbs.done("publish", fleet.work().resolve("site").toString());
    int port = SparePorts.next();
    verbs.done("node", "drain", two().name());
    verbs.done(
        "service",
        "add",
        "web",
        "--component",
        "site",
        "--operation",
        "serve",
        "--port",
        "" + port,
        "--on",
        "node=%s,%s".formatted(one().name(), two().name()));
    verbs.done("wait", "service", "web", "--for", "healthy=1");
    List<String> curl =
        List.of("curl", "-fsS", "--noproxy", "*", "http://%s:%d/".formatted(fleet.address(), port));
    assertThat(TestPrograms.done(TestPrograms.builder(curl))).contains("from a worker");

    verbs.done("node", "resume", two().name());
    verbs.done("node", "drain", one().name(), "--move");

    assertThat(TestPrograms.done(TestPrograms.builder(curl))).contains("from a worker");
    assertThat(verbs.done("describe", "service", "web")).contains(two().name());
    verbs.done("node", "resume", one().name());
    verbs.done("service", "remove", "web");
    verbs.done("resident", "remove", "hold");
  }

  @Test
  @Order(6)
  void task_runsAgainAfterACrashOfItsWorker() throws IOException {
    Files.createDirectories(ticks.folder());
    fleet.publish(Ticks.COMPONENT, Ticks.prepare(fleet.work()));
    tasks.awaitProgress(tasks.submit(one().runs(ticks.withProgram("lasting", LONG))));
    long pid = one().pid();
    long incarnation = fleet.facts(one()).path("incarnation").asLong();

    TestProcesses.kill(pid, Waiting.LIMIT);

    fleet.await(one(), "up", incarnation + 1);
    Waiting.awaitTrue(
        "the next attempt", Waiting.LIMIT, () -> ticks.of("lasting.program").containsKey(2L));
    assertThat(ticks.overlaps(_ -> false)).isEmpty();
  }

  @Test
  @Order(7)
  void worker_speaksOnlyForItself() throws Exception {
    two().verbs().done("down");
    try (ScriptedWorker skewed = new ScriptedWorker(two(), Duration.ofHours(1))) {
      Waiting.awaitTrue(
          "a refusal", Waiting.LIMIT, () -> skewed.refusals().contains("synchronize both"));
    }
    try (ScriptedWorker other = new ScriptedWorker(two(), Duration.ZERO)) {
      Waiting.awaitTrue("a session", Waiting.LIMIT, () -> other.sessions() == 1);
      TaskId task = new TaskId("lasting");
      ComponentId ticker = new ComponentId(Ticks.COMPONENT);
      Version version = Version.parse("1.0.0");
      LinkCalls calls = other.calls();
      calls.tell(Recipient.TASK, "", new RunnerReport.Succeeded(task, 2, new byte[0]));
      for (NodeId node : List.of(other.id(), new NodeId(one().id()))) {
        Lease lease = new Lease(task, 2, node, ticker, version, 1, 1, 1);
        calls.tell(Recipient.INSTANCE, ticker.value(), new ComponentCommand.Renew(lease, null));
        calls.tell(
            Recipient.INSTANCE,
            ticker.value(),
            new ComponentCommand.Release(lease, Cause.of("x", "y")));
      }
      SecretPort secrets =
          PortCalls.proxy(
              SecretPort.class,
              (method, arguments) ->
                  (byte[])
                      calls.call(
                          Recipient.FACILITY,
                          "sample",
                          new Recipient.FacilityCall(version, Facility.SECRETS, method, arguments),
                          true));

      // The slot of the worker's last start counts until its instance has heard of the new one.
      Awaitility.await()
          .atMost(Duration.ofSeconds(20))
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> secrets.read("pin"))
                      .hasMessageContaining("is not placed on worker"));
      for (String store : List.of("core:secrets", "store")) {
        assertThatThrownBy(
                () ->
                    calls.call(
                        Recipient.STORE,
                        store,
                        new KeyValueCommand.Page("", "", CallbackRef.nobody()),
                        true))
            .hasMessageMatching("(?s).*(core:secrets|is not placed).*");
      }
      assertThatThrownBy(
              () ->
                  calls.call(
                      Recipient.NODE,
                      one().id(),
                      new NodeCommand.Lost(9, Cause.of("x", "y")),
                      true))
          .hasMessageContaining("may not send");
      for (int purpose : List.of(Purposes.SECRET_KEY, Purposes.STREAMS, Purposes.REPLICAS)) {
        try (Link link = new WireLink(other.open(purpose), () -> true)) {
          assertThatThrownBy(link::read).isInstanceOf(IOException.class);
        }
      }
      try (Link link = new WireLink(other.open(Purposes.WORKER_STREAMS), () -> true)) {
        link.write(one().id().getBytes(StandardCharsets.UTF_8));
        link.write("sample\nSTREAM\necho".getBytes(StandardCharsets.UTF_8));
        assertThat(link.read().orElseThrow()).asString().contains("is not placed on worker");
      }
      other.send(new Frame.Drained(true));
      Waiting.awaitTrue("the end of the session", Waiting.LIMIT, () -> other.sessions() == 2);
    }
    JsonNode lasting = tasks.described("lasting").orElseThrow();
    assertThat(lasting.path("state").asText() + " " + lasting.path("attempt"))
        .isEqualTo("running 2");
  }

  @Test
  @Order(8)
  void copyOfARunningWorker_isRefused_andTakesNoTask() {
    try (ScriptedWorker copy = new ScriptedWorker(one(), Duration.ZERO)) {
      Waiting.awaitTrue(
          "a refusal", Waiting.LIMIT, () -> copy.refusals().contains("a copy of a running worker"));
      assertThat(copy.sessions()).isZero();
    }
    assertThat(tasks.described("lasting").orElseThrow().path("attempt").asLong()).isEqualTo(2);
  }

  @Test
  @Order(9)
  void worker_whoseFounderIsFrozen_stopsItsTask_andBothGoOnAfterwards() {
    long founder = Wardens.firstNode(fleet.directory()).pid();
    long pid = one().pid();
    TestProcesses.signal("STOP", founder);
    try {
      Waiting.awaitTrue(
          "the end of the worker", Waiting.LIMIT, () -> ProcessHandle.of(pid).isEmpty());
    } finally {
      ProcessHandle.of(founder).ifPresent(_ -> TestProcesses.signal("CONT", founder));
    }

    Waiting.awaitTrue(
        "the next attempt", Waiting.LIMIT, () -> ticks.of("lasting.program").containsKey(3L));
    assertThat(one().log()).contains("no member has answered it for 13 s");
    assertThat(ticks.overlaps(_ -> false)).isEmpty();
  }

  @Test
  @Order(10)
  void removedWorkers_stayDown_whetherTheyRanOrNot() throws IOException {
    Path root = Files.move(fleet.directory().resolve("root.key"), fleet.work().resolve("root.key"));
    String statements = verbs.done("get", "statements");

    assertThat(verbs.done("node", "remove", two().name()))
        .contains(
            "its name is free",
            "removed the settings on node=%s: labels.disk".formatted(two().name()));
    assertThat(verbs.done("get", "statements").lines()).hasSameSizeAs(statements.lines().toList());
    assertThat(verbs.refused("node", "remove", "node-1")).contains("the root must sign", "--key");
    assertThat(verbs.done("node", "remove", one().name(), "--key", root.toString()))
        .contains("of the release log", "the attempts of lasting");

    Waiting.awaitTrue(
        "the worker to be held",
        Waiting.LIMIT,
        () -> one().verbs().run("status").output().contains("join with a new token"));
    assertThat(one().verbs().run("status").output()).doesNotContain("the program of task");
  }

  @Test
  @Order(11)
  void ephemeralWorkers_takeAFreedName_andLeaveOrVanish() {
    Worker third = fleet.join("third", "--forget-after", "10s");

    assertThat(third.name()).isEqualTo(two().name());
    assertThat(fleet.facts(third).path("labels").toString()).doesNotContain("disk=ssd");
    assertThat(two().verbs().refused("up", "--detach"))
        .contains("removed from the fleet", "join with a new token");

    third.verbs().done("down");
    Worker fourth = fleet.join("fourth", "--ephemeral");

    tasks.awaitProgress(tasks.submit(fourth.runs(ticks.withProgram("pinned", LONG))));
    assertThat(fourth.verbs().refused("leave", "--timeout", "1s")).contains("pinned did not move");
    verbs.done("task", "cancel", "pinned");
    assertThat(fourth.verbs().done("leave")).contains("has left the fleet");

    assertThat(fourth.verbs().refused("up", "--detach")).contains("it has left the fleet");
    Waiting.awaitTrue(
        "a fleet without workers",
        Waiting.LIMIT,
        () -> fleet.api().get("/v1/nodes").body().path("items").size() == 1);
    assertThat(verbs.done("status")).contains("1 of 1 up");
    assertThat(fleet.violations()).isEmpty();
  }
}
