package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.join.JoinToken;
import io.mycelium.machine.warden.ProcessMark;
import io.mycelium.machine.warden.WardenState;
import io.mycelium.persistence.cassandra.CassandraServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three machines on loopback addresses, through the life of their fleet. */
@Tag("machines")
final class JoinEndToEnd {
  private static final String FOUNDER = "https://127.0.0.2:7480";

  private final Path temp;
  private final Program a;
  private final Program b;
  private final Program c;
  private final List<String> secrets = new ArrayList<>();

  JoinEndToEnd(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path temp) {
    this.temp = temp;
    this.a = new Program(temp, "a");
    this.b = new Program(temp, "b");
    this.c = new Program(temp, "c");
  }

  @AfterEach
  void stop() throws Exception {
    for (Program machine : List.of(a, b, c)) {
      WardenState.read(machine.data()).ifPresent(JoinEndToEnd::cutPower);
    }
    a.assertNoOrphan();
  }

  @Test
  void fleet_ofThreeMachines_joinsSurvivesPowerLossAndRemovesANode() throws Exception {
    String journal = CassandraServer.shared().newJournal();

    String[] up = {"up", "--journal", journal, "--advertise", "127.0.0.2", "--detach"};
    assertThat(a.done(up)).contains("READY node-1", FOUNDER);
    a.doneAlone("keys", "generate", temp.resolve("publisher").toString());
    publish("one");

    String[] joinB = {
      "join", FOUNDER, "--token-file", token("--authority"), "--advertise", "127.0.0.3", "--detach"
    };
    finish(start(b, joinB));
    // Only the founder's source folder has this bundle.
    run("one", "node-2");
    publish("two");

    // A DNS name, and the foreground.
    Process foreground =
        start(
                c,
                "join",
                "https://127.0.0.3:7480",
                "--token-file",
                token("--zone", "east"),
                "--name",
                "cellar",
                "--advertise",
                "localhost")
            .process();
    awaitUp("cellar", "node-1", "node-2");
    publish("three");
    run("three", "cellar");
    assertThat(a.nodes())
        .extracting(node -> node.at("/facts/kind").asText())
        .containsOnly("dedicated-sclerotium");
    assertThat(a.done("describe", "node", "cellar")).contains("east", "https://localhost:7480");

    c.done("node-process", "hold", "cellar");
    c.done("node-process", "kill", "cellar");
    awaitUp("node-1", "node-2");
    assertThat(log(a, "node-1")).contains("127.0.0.1:7481 is proven dead");
    foreground.destroy();
    foreground.waitFor();

    // All lose power. The founder stays off at first, and one machine returns with an IPv6 address.
    cutPower(a.state());
    cutPower(b.state());
    Started second = start(b, joinB);
    finish(start(c, "up", "--advertise", "::1", "--detach"));
    finish(second);
    assertThat(log(b, "node-2") + log(c, "cellar")).containsOnlyOnce("forming the cluster");
    await()
        .atMost(Program.LIMIT)
        .untilAsserted(
            () ->
                assertThat(FleetDirectory.open(c.data()).orElseThrow().identity("cellar").host())
                    .isEqualTo("0:0:0:0:0:0:0:1"));
    a.done(up);
    assertThat(log(a, "node-1")).containsOnlyOnce("forming the cluster");
    awaitUp("cellar", "node-1", "node-2");
    run("three", "node-2");
    run("one", "cellar");

    a.done("node", "remove", "cellar");
    awaitUp("node-1", "node-2");
    await()
        .atMost(Program.LIMIT)
        .untilAsserted(
            () ->
                assertThat(c.node("cellar").problem())
                    .contains("revoked", "join with a new token"));
    run("two", "node-1");
    b.done("backup", temp.resolve("b.backup").toString());
    assertThat(
            a.done("events", "-o", "json")
                + log(a, "node-1")
                + log(b, "node-2")
                + log(c, "cellar")
                + Files.readString(b.data().resolve("warden.log")))
        .doesNotContain(secrets);
  }

  private record Started(Process process, Path output) {}

  private Started start(Program machine, String... arguments) throws IOException {
    Path output = Files.createTempFile(temp, "output", ".txt");
    return new Started(machine.start(output, arguments), output);
  }

  private static void finish(Started started) throws Exception {
    int code = started.process().waitFor();
    assertThat(code).as(Files.readString(started.output())).isZero();
  }

  /** Creates a join token, and returns the file that holds it. */
  private String token(String... options) throws Exception {
    String text =
        a.done(
            Stream.concat(Stream.of("join-token", "create"), Stream.of(options))
                .toArray(String[]::new));
    secrets.add(JoinToken.parse(text).secret());
    return Files.writeString(Files.createTempFile(temp, "token", ""), text).toString();
  }

  private static void cutPower(WardenState state) {
    List<ProcessMark> processes =
        Stream.concat(
                Stream.of(state.process()),
                state.nodes().stream().map(WardenState.NodeState::process))
            .toList();
    processes.forEach(
        process ->
            Optional.of(process)
                .filter(each -> !each.awaitEnd(Duration.ZERO))
                .flatMap(each -> ProcessHandle.of(each.pid()))
                .ifPresent(ProcessHandle::destroyForcibly));
    assertThat(processes).allMatch(process -> process.awaitEnd(Program.LIMIT));
  }

  private void awaitUp(String... names) {
    await()
        .atMost(Program.LIMIT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () ->
                assertThat(a.nodes())
                    .extracting(node -> node.at("/facts/name").asText())
                    .containsExactlyInAnyOrder(names));
  }

  private static String log(Program machine, String node) throws IOException {
    return Files.readString(machine.data().resolve("nodes/%s/node.log".formatted(node)));
  }

  private void publish(String component) throws Exception {
    Path empty = Program.HOME.resolve("components/empty/target/bundle");
    Path folder = temp.resolve(component);
    Path jar = Path.of("content/lib/empty-" + Program.versionOf("empty") + ".jar");
    Files.createDirectories(folder.resolve("content/lib"));
    Files.copy(empty.resolve(jar), folder.resolve(jar));
    Files.writeString(folder.resolve("content/name.txt"), component);
    Files.writeString(
        folder.resolve("declaration.json"),
        Files.readString(empty.resolve("declaration.json"))
            .replace("\"component\": \"empty\"", "\"component\": \"%s\"".formatted(component)));
    String key = temp.resolve("publisher.key").toString();
    String bundle = temp.resolve(component + ".bundle").toString();
    a.doneAlone("bundle", "create", folder.toString(), "--key", key, "-o", bundle);
    a.done("release", "delegate", component, temp.resolve("publisher.pub").toString());
    a.done("release", "publish", bundle, "--key", key);
  }

  private void run(String component, String node) throws Exception {
    a.done(
        "task",
        "submit",
        "--component",
        component,
        "--operation",
        "nothing",
        "--on",
        node,
        "--wait",
        "--timeout",
        "60");
  }
}
