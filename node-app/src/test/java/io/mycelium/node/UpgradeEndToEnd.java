package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.distribution.SparePorts;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.persistence.cassandra.CassandraServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three members and two workers of the last release are upgraded with the commands of {@code
 * docs/operating/upgrade.md}, under tasks and the release's job, schedule and service.
 */
@Tag("upgrade")
final class UpgradeEndToEnd {
  private static final String RELEASE_COMMIT = "83f691abd";
  private static final String RELEASE_VERSION = "0.4.0";

  /** The release's bundles of these are published as 0.1.0, so that today's are always newer. */
  private static final List<String> UPDATED =
      List.of("advanced-consensus", "network-services", "security-services");

  private static final String BUNDLED_VERSION = "0.1.0";

  /** A resident is updated on one node after the other. */
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private static final int ITEMS = 200;
  private static final DateTimeFormatter RUN =
      DateTimeFormatter.ofPattern("'minutely.'uuuuMMdd'T'HHmm'Z'").withZone(ZoneOffset.UTC);

  private final AttemptServer attempts = new AttemptServer();
  private final int servicePort = SparePorts.next();
  private final Path temp;
  private final Machine founder;
  private final List<Machine> members;
  private final List<Machine> workers;

  /** In the order of the upgrade. */
  private final List<Machine> machines;

  /** A fleet directory, and the program that is installed beside it. */
  private final class Machine {
    final String node;
    final String address;
    final Program directory;
    final Surface surface;
    Path installed = Program.HOME;

    Machine(String node, String address) {
      this.node = node;
      this.address = address;
      this.directory = new Program(temp, node + "/fleet");
      this.surface = new Surface(temp.resolve(node));
    }

    String done(String line, String... words) throws IOException, InterruptedException {
      List<String> command = new ArrayList<>(List.of(installed.resolve("mycelium").toString()));
      command.addAll(List.of(line.split(" +", -1)));
      command.addAll(List.of(words));
      command.addAll(List.of("--data", directory.data().toString()));
      return execute(command);
    }
  }

  UpgradeEndToEnd(@TempDir Path temp) throws IOException {
    this.temp = temp;
    this.founder = new Machine("node-1", "127.0.0.2");
    // The founder is second, so that each command line meets nodes of the other version.
    this.members =
        List.of(new Machine("node-2", "127.0.0.3"), founder, new Machine("node-3", "127.0.0.4"));
    this.workers = List.of(new Machine("worker-1", ""), new Machine("worker-2", ""));
    // A new worker meets only old gateways, and an old one only new gateways.
    this.machines = new ArrayList<>(workers);
    machines.addAll(1, members);
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    for (Machine machine : machines) {
      machine.directory.run("down");
    }
    attempts.close();
    founder.directory.assertNoOrphan();
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void fleet_ofTheLastRelease_isUpgradedUnderLoad_andLosesAndRepeatsNothing() throws Exception {
    startRelease();
    addWork();
    Instant scheduled = InstantSource.system().instant();
    founder.done("backup " + temp.resolve("before.backup"));
    founder.done("task submit --id endless --component network-services --operation monitor.watch");
    String token = founder.done("token create load --role operator -o json");

    SteadyLoad load =
        new SteadyLoad(
            members.stream().map(machine -> machine.surface).toList(),
            Json.MAPPER.readTree(token).at("/facts/token").asText());
    List<String> addresses = members.stream().map(machine -> machine.address).toList();
    ServiceLoad requests = new ServiceLoad(addresses, servicePort);
    try (load;
        requests) {
      for (Machine machine : machines) {
        assertThat(fact("node " + machine.node, "version")).isEqualTo(RELEASE_VERSION);
        attempts.expectStopOf(fact("node " + machine.node, "node"));
        if (machines.indexOf(machine) % 2 == 0) {
          restart(machine);
        } else {
          upgrade(machine, load);
        }
        assertThat(fact("node " + machine.node, "version"))
            .isEqualTo(ProgramVersion.CURRENT.toString());
        assertRaftKey();
        assertWorkersRun(machine.node);
      }
    }

    List<String> runs = runsSince(scheduled);
    assertThat(requests.unanswered()).isEmpty();
    awaitService();
    assertThat(addresses).allMatch(requests::answers);
    assertJobEnds();
    assertRanOnce(Stream.concat(load.acknowledged().stream(), runs.stream()).toList());
    eventually(() -> assertThat(fact("task endless", "state")).isEqualTo("running"));
    assertThat(Integer.parseInt(fact("task endless", "attempt"))).isGreaterThan(1);
    founder.done("task cancel endless");
    updateComponents();
    founder.done("audit checkpoints --sign");
    assertThat(founder.done("audit verify")).contains("intact");
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void restoredJournal_isClosedToTheLastRelease_untilItsHoldEnds() throws Exception {
    founder.installed = buildRelease();
    Path backup = Program.HOME.resolve("compatibility/" + RELEASE_VERSION + "/fleet.backup");
    founder.directory.done("restore", backup.toString());

    assertThatThrownBy(() -> founder.done("up --detach"))
        .hasMessageContaining("use the program that wrote it");

    assertThat(founder.directory.done("journal", "end-hold")).contains("the hold has ended");
    founder.done("up --detach");
    founder.done("down");
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void shell_isRefused_untilNoNodeOfTheLastReleaseIsLeft() throws Exception {
    Machine member = members.getFirst();
    String shell = temp.resolve("shell").toString();
    String today = Program.HOME.resolve("mycelium").toString();
    execute(List.of(today, "init", shell, "--shell"));
    founder.installed = buildRelease();
    member.installed = founder.installed;
    String journal = CassandraServer.shared().newAddress();
    Files.createDirectories(founder.directory.data());
    founder.done("journal init " + journal);
    founder.done("up --journal %s --advertise %s --detach".formatted(journal, founder.address));
    Path token = Files.writeString(temp.resolve("token"), founder.done("join-token create"));
    member.done(
        "join https://%s:7480 --token-file %s --name %s --advertise %s --detach"
            .formatted(founder.address, token, member.node, member.address));

    assertThatThrownBy(() -> founder.done("publish " + shell))
        .hasMessageContaining("unsigned-commands");
    founder.installed = Program.HOME;
    assertThatThrownBy(() -> founder.done("publish " + shell))
        .hasMessageContainingAll("on every node", founder.node, member.node);
    founder.done("restart");
    eventually(
        () ->
            assertThatThrownBy(() -> founder.done("publish " + shell))
                .hasMessageContainingAll("on every node", member.node));

    member.installed = Program.HOME;
    member.done("restart");
    eventually(() -> founder.done("publish " + shell));
    String data = "--data=" + founder.directory.data();
    assertThat(execute(List.of(today, "exec", data, "--on", member.node, "--", "echo", "ran")))
        .isEqualTo("ran\n");
  }

  private Path buildRelease() throws IOException, InterruptedException {
    String script = Program.HOME.resolve("compatibility/build-release").toString();
    return Path.of(execute(List.of(script, RELEASE_COMMIT)).strip());
  }

  private void startRelease() throws IOException, InterruptedException {
    Path release = buildRelease();
    machines.forEach(machine -> machine.installed = release);

    String journal = CassandraServer.shared().newAddress();
    Files.createDirectories(founder.directory.data());
    founder.done("journal init " + journal);
    founder.done("up --journal %s --advertise %s --detach".formatted(journal, founder.address));
    Path token =
        Files.writeString(temp.resolve("token"), founder.done("join-token create --uses 4"));
    for (Machine machine : machines) {
      if (!machine.equals(founder)) {
        Files.createDirectories(machine.directory.data());
        String role = workers.contains(machine) ? "--worker" : "--advertise " + machine.address;
        machine.done(
            "join https://%s:7480 --token-file %s --name %s %s --detach"
                .formatted(founder.address, token, machine.node, role));
      }
    }
    publishBundled(release);
    publishProgram();
    awaitConsensus(BUNDLED_VERSION);
    founder.done("run advanced-consensus raft.put key=colour value=green");
  }

  private void publishBundled(Path release) throws IOException, InterruptedException {
    execute(List.of("cp", "-r", release.resolve("components").toString(), temp.toString()));
    for (String name : UPDATED) {
      File file = temp.resolve("components/" + name + "/target/bundle/declaration.json").toFile();
      ObjectNode declaration = (ObjectNode) Json.MAPPER.readTree(file);
      Json.MAPPER.writeValue(file, declaration.put("version", BUNDLED_VERSION));
    }
    founder.done("release install-bundled --home " + temp);
  }

  private void publishProgram() throws IOException, InterruptedException {
    Path folder = Files.createDirectory(temp.resolve("copy"));
    Files.writeString(
        folder.resolve("component.yaml"),
        """
        component: copy
        operations:
          main:
            command: [sh, -c, 'cp "$MYCELIUM_INPUTS"/* "$MYCELIUM_OUTPUTS" && echo copied >&2']
          rest:
            command: [sh, -c, 'echo resting >&2; sleep 3600']
        """);
    founder.done("publish " + folder);
  }

  private void addWork() throws IOException, InterruptedException {
    Path folder = Files.createDirectory(temp.resolve("load"));
    Files.writeString(folder.resolve("report.pl"), attempts.program());
    Files.writeString(folder.resolve("serve.pl"), ServiceLoad.PROGRAM);
    Files.writeString(
        folder.resolve("component.yaml"),
        """
        component: load
        memory: 64 MiB
        network: true
        operations:
          report: {command: [perl, report.pl]}
          keep: {command: [sh, -c, 'perl report.pl >"$MYCELIUM_OUTPUTS/attempt"']}
          serve: {command: [perl, serve.pl], health: {http: /}}
        """);
    founder.done("publish " + folder);
    founder.done(
        "service add web --component load --operation serve --replicas 3 --port " + servicePort);
    awaitService();
    // The last item keeps the job open, however long the upgrade takes.
    Path seconds = Files.writeString(temp.resolve("seconds"), "5\n".repeat(ITEMS - 1) + "3600\n");
    founder.done("run load keep --job work --parallel 2 --detach --each-line " + seconds);
    founder.done(
        "schedule add minutely line=2 --component load --operation report --overlap allow --cron",
        "* * * * *");
  }

  private void awaitService() throws IOException, InterruptedException {
    founder.done("wait service web --for state=running --timeout " + LIMIT.toSeconds());
  }

  /** The runs of the schedule that were due after a time, and the next one. */
  private static List<String> runsSince(Instant time) {
    Instant end = InstantSource.system().instant().plusSeconds(60);
    return Stream.iterate(
            time.plusSeconds(60),
            due -> due.getEpochSecond() / 60 <= end.getEpochSecond() / 60,
            due -> due.plusSeconds(60))
        .map(RUN::format)
        .toList();
  }

  private void assertJobEnds() throws IOException, InterruptedException {
    assertThat(Integer.parseInt(fact("job work", "succeeded"))).isBetween(1, ITEMS - 1);
    attempts.hurry();
    Path outputs = temp.resolve("items");
    founder.done("job output work --wait --output-dir " + outputs);
    Map<String, Integer> last = attempts.lastAttempts();
    assertThat(last.keySet()).filteredOn(task -> task.startsWith("job.")).hasSize(ITEMS);
    for (int item = 1; item <= ITEMS; item++) {
      String task = "job.work." + item;
      assertThat(outputs.resolve("line-" + item + "/attempt"))
          .hasContent(task + " " + last.get(task));
    }
  }

  /** These tasks have run, and each that has run has succeeded with its last attempt. */
  private void assertRanOnce(List<String> tasks) throws IOException, InterruptedException {
    eventually(() -> assertThat(attempts.lastAttempts().keySet()).containsAll(tasks));
    founder.done("schedule pause minutely");
    eventually(
        () -> {
          Map<String, Integer> succeeded = new HashMap<>();
          for (JsonNode task : founder.surface.command("get tasks --state succeeded").getFirst()) {
            succeeded.put(task.path("name").asText(), task.at("/facts/attempt").asInt());
          }
          assertThat(succeeded).containsAllEntriesOf(attempts.lastAttempts());
        });
  }

  /** The input, the output and the log of a program cross the link of each worker. */
  private void assertWorkersRun(String step) throws IOException, InterruptedException {
    for (Machine worker : workers) {
      String task = worker.node + "-after-" + step;
      Path input = Files.writeString(temp.resolve("input.txt"), task);
      founder.done(
          "task submit --id %s --component copy --operation main --on %s --file %s --wait --output-dir %s"
              .formatted(task, worker.node, input, temp.resolve(task)));
      assertThat(temp.resolve(task).resolve("input.txt")).hasContent(task);
      assertThat(founder.done("task logs " + task)).contains("copied");
    }
  }

  /** The new version takes over a program that the release has started. */
  private void restart(Machine machine) throws IOException, InterruptedException {
    String task = "kept-on-" + machine.node;
    founder.done(
        "task submit --id %s --component copy --operation rest --on %s"
            .formatted(task, machine.node));
    eventually(() -> assertThat(founder.done("task logs " + task)).contains("resting"));
    machine.installed = Program.HOME;
    machine.done("restart");
    eventually(() -> assertThat(fact("task " + task, "adoptions")).isEqualTo("1"));
    assertThat(fact("task " + task, "attempt")).isEqualTo("1");
    founder.done("task cancel " + task);
    eventually(() -> founder.done("status"));
  }

  /** Runs the page's lines. The founder has the operator's token. */
  private void upgrade(Machine machine, SteadyLoad load) throws IOException, InterruptedException {
    String page = Files.readString(Program.HOME.resolve("docs/operating/upgrade.md"));
    int start = page.indexOf("mycelium node drain node-2");
    for (String line : page.substring(start, page.indexOf("```", start)).lines().toList()) {
      String command = line.replaceAll("^mycelium | *#.*", "").replace("node-2", machine.node);
      if (line.startsWith("# install")) {
        int before = load.acknowledged().size();
        eventually(() -> assertThat(load.acknowledged()).hasSizeGreaterThan(before + 5));
        machine.installed = Program.HOME;
      } else if (line.contains("# healthy")) {
        eventually(() -> founder.done(command));
      } else {
        (line.contains("# on the machine") ? machine : founder).done(command);
      }
    }
  }

  private void updateComponents() throws IOException, InterruptedException {
    assertThat(founder.done("status")).contains("install-bundled");
    String published = founder.done("release install-bundled");
    for (String name : UPDATED) {
      assertThat(published).containsPattern(name + "@" + Program.versionOf(name) + " +published");
    }
    for (Machine machine : machines) {
      founder.done(
          "run network-services monitor.sample --versions %s --on %s"
              .formatted(Program.versionOf("network-services"), machine.node));
    }
    founder.done(
        "run security-services audit.search --versions " + Program.versionOf("security-services"));
    awaitConsensus(Program.versionOf("advanced-consensus"));
    assertRaftKey();
  }

  private void awaitConsensus(String version) throws IOException, InterruptedException {
    // The first call adds the resident.
    founder.done("run advanced-consensus raft.status");
    eventually(
        () -> {
          JsonNode resident = founder.surface.command("describe resident consensus").getFirst();
          assertThat(resident.at("/facts/state").asText()).as("%s", resident).isEqualTo("running");
          assertThat(resident.at("/facts/tasks").findValuesAsText("version"))
              .containsExactly(version, version, version);
        });
    eventually(
        () ->
            assertThat(founder.done("run advanced-consensus raft.status"))
                .contains("\"quorum\":true"));
  }

  private void assertRaftKey() {
    eventually(
        () ->
            assertThat(founder.done("run advanced-consensus raft.get key=colour"))
                .contains("\"value\":\"green\""));
  }

  private String fact(String resource, String name) throws IOException {
    return founder.surface.command("describe " + resource).getFirst().at("/facts/" + name).asText();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(assertion);
  }

  /** Returns the standard output of a command that must succeed. */
  private String execute(List<String> command) throws IOException, InterruptedException {
    Path output = Files.createTempFile(temp, "output", ".txt");
    Path errors = Files.createTempFile(temp, "errors", ".txt");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectOutput(output.toFile()).redirectError(errors.toFile());
    builder.environment().put("MYCELIUM_SKIP_BUILD", "1");
    int code = builder.start().waitFor();
    assertThat(code)
        .as("%s:%n%s%s", command, Files.readString(output), Files.readString(errors))
        .isZero();
    return Files.readString(output);
  }
}
